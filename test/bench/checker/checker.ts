import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { parseArgs } from "node:util";
import { commandOf } from "../../built-checkout.ts";
import { root } from "../../cli/cli-run.ts";
import { inDigits, median } from "../statistics.ts";
import { table } from "../table.ts";
import { writeHistory } from "./generated-history.ts";
import { grid } from "./grid.ts";
import { faultRun, histories, type Measured } from "./histories.ts";

const USAGE = `npm run bench -- checker [options]
  --rounds 3          histories of each kind; the medians count
  --seed 1            the seed of the first history of each kind
  --only TEXT         only the histories whose title contains this text
  --stale 50          how many histories with a stale read to try
  --baseline FOLDER   also run the checker of another built checkout`;

const TIME_LIMIT_S = 60;
const STALE_TITLE = "10,000 on one register, 5 clients, 5 values, 5% timeouts, stale read";
const STALE_TIME_LIMIT_S = 10;
/**
 * Makes a process print its resource usage as the last line of stderr. On Linux, `maxRSS` starts at the
 * parent's resident memory, so the peak is read from /proc.
 */
const USAGE_REPORTER = `if (require("node:worker_threads").isMainThread)
  process.on("exit", () => {
    const fs = require("node:fs");
    const usage = process.resourceUsage();
    if (process.platform === "linux")
      usage.maxRSS = parseInt(fs.readFileSync("/proc/self/status", "utf8").split("VmHWM:")[1]);
    fs.writeSync(2, JSON.stringify(usage));
  });`;

/** Benchmarks `quorate-jepsen check`, including process startup. Fails if a verdict is wrong. */
export function benchChecker(args: string[]): void {
  const { values } = parseArgs({
    args,
    options: {
      rounds: { type: "string", default: "3" },
      seed: { type: "string", default: "1" },
      only: { type: "string", default: "" },
      stale: { type: "string", default: "50" },
      baseline: { type: "string", multiple: true, default: [] },
      help: { type: "boolean", default: false },
    },
  });
  if (values.help) {
    process.stdout.write(`${USAGE}\n`);
    return;
  }
  const dir = mkdtempSync(join(tmpdir(), "quorate-checker-"));
  const [file, reporter] = [join(dir, "history.jsonl"), join(dir, "usage.cjs")];
  writeFileSync(reporter, USAGE_REPORTER);
  const userModel = join(dir, "model.mjs");
  const check = (
    checkout: string,
    { model, initial }: Pick<Measured, "model" | "initial">,
    limitS: number,
  ) => {
    if (typeof model !== "string") writeFileSync(userModel, model.source);
    return measure([
      ...["--require", reporter, commandOf(checkout, "quorate-jepsen"), "check", file],
      ...["--model", typeof model === "string" ? model : userModel, "--time-limit", String(limitS)],
      ...(initial === undefined ? [] : ["--initial", JSON.stringify(initial)]),
    ]);
  };
  let staleReads = "";
  const seeds = Array.from({ length: Number(values.rounds) }, (_, round) => round + Number(values.seed));
  const checkouts = [root, ...values.baseline];
  const rows = [
    ["history", "verdict", "s", "CPU s", "peak MiB"],
    rowOf(
      "empty Node.js",
      seeds.map(() => measure([reporter])),
    ),
  ];
  try {
    for (const { title, verdict, shape, ...model } of [...histories, ...grid].filter((each) =>
      each.title.includes(values.only),
    )) {
      const rounds = seeds.map((seed) => {
        writeHistory(file, seed, shape());
        const runs = checkouts.map((at) => check(at, model, TIME_LIMIT_S));
        if (runs[0]?.verdict !== verdict)
          throw new Error(`${title}, seed ${seed}: the verdict is "${runs[0]?.verdict}"`);
        return runs;
      });
      rows.push(
        ...checkouts.map((at, index) =>
          rowOf(
            index === 0 ? title : `  ${basename(at)}`,
            rounds.flatMap((runs) => runs[index] ?? []),
          ),
        ),
      );
    }
    if (STALE_TITLE.includes(values.only) && Number(values.stale) > 0) {
      const runs = Array.from({ length: Number(values.stale) }, (_, seed) => {
        writeHistory(file, seed + Number(values.seed), faultRun("stale read"));
        return check(root, { model: "register" }, STALE_TIME_LIMIT_S);
      });
      const count = (verdict: string): number => runs.filter((run) => run.verdict === verdict).length;
      const slowest = inDigits(Math.max(...runs.map(({ cpuSeconds }) => cpuSeconds)));
      rows.push(rowOf(STALE_TITLE, runs));
      // A write that timed out can explain a stale read, so both verdicts are possible.
      staleReads = `\nWith a stale read: ${count("ok") + count("illegal")} of ${runs.length} decided (${count("illegal")} illegal), the slowest in ${slowest} s of CPU time.\n`;
    }
  } finally {
    rmSync(dir, { recursive: true });
  }
  process.stdout.write(`${table(rows)}\n${staleReads}`);
}

function measure(args: readonly string[]) {
  const startMs = performance.now();
  // Loading extra certificates would add a constant to every process's run time and skew the ratios.
  const env = { ...process.env, NODE_EXTRA_CA_CERTS: "" };
  const { stdout, stderr } = spawnSync(process.execPath, args, { env, encoding: "utf8" });
  const seconds = (performance.now() - startMs) / 1_000;
  const usage: NodeJS.ResourceUsage = JSON.parse(stderr.slice(stderr.lastIndexOf("{")));
  const cpuSeconds = (usage.userCPUTime + usage.systemCPUTime) / 1e6;
  return { verdict: stdout.split(":", 1).join(), seconds, cpuSeconds, peakMiB: usage.maxRSS / 1_024 };
}

function rowOf(title: string, runs: readonly ReturnType<typeof measure>[]): string[] {
  const figures = (["seconds", "cpuSeconds", "peakMiB"] as const).map((name) =>
    median(runs.map((run) => run[name])),
  );
  return [title, [...new Set(runs.map(({ verdict }) => verdict))].join(" "), ...figures.map(inDigits)];
}
