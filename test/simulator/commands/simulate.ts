import { writeFileSync } from "node:fs";
import yargs from "yargs";
import { hideBin } from "yargs/helpers";
import { bundleSimulation, nameOfCode, root, withBundleFolder } from "../build/bundle.ts";
import { ReachedCode } from "../coverage/reached-code.ts";
import { findMutation } from "../mutations/registry.ts";
import { missedFloors, SEEDS_MIN, unjudgedOutages, unjudgedPairs } from "../run/floors.ts";
import type { Overrides } from "../run/options.ts";
import { defaultWorkers, generateSeeds, Pool } from "../run/pool.ts";
import type { SeedResult } from "../run/result.ts";
import { shrink } from "../run/shrink.ts";
import { Summary } from "../run/summary.ts";
import { ThemeFloors } from "../run/theme-floors.ts";
import { TraceHashes } from "../run/trace-hashes.ts";
import { UnusedOptions } from "../run/unused-options.ts";
import { EXIT_CODES, fail, wholeNumbers } from "./arguments.ts";

const SEEDS_DEFAULT = 200;
const TRACE_LINES_DEFAULT = 120;
const PROGRESS_INTERVAL_MS = 10_000;

const given = await yargs(hideBin(process.argv))
  .scriptName("npm run simulate --")
  .usage(
    "$0 [options]\n\nRuns the whole system, with faults, under virtual time; the same seed gives the same run.",
  )
  .option("seed", {
    type: "number",
    describe: "the seed to run, or with --seeds the first",
  })
  .option("seeds", {
    type: "number",
    conflicts: "minutes",
    describe: `how many seeds to run (default ${SEEDS_DEFAULT}, or 1 with --seed)`,
  })
  .option("minutes", {
    type: "number",
    describe: "run new seeds for so many real minutes, from one that the clock gives, or --seed, on",
  })
  .option("outages", {
    type: "number",
    conflicts: ["seeds", "minutes"],
    describe:
      "run so many new seeds with outages; each kind, path and activity must be judged, which takes 200",
  })
  .option("nodes", {
    choices: [3, 5] as const,
    describe: "servers in the cluster (default: drawn from the seed)",
  })
  .option("mutation", { type: "string", describe: "seed a known bug; see npm run mutations" })
  .option("options", {
    type: "string",
    coerce: parseOptions,
    describe: "JSON that fixes options of the run, as a failure prints it",
  })
  .option("workers", {
    type: "number",
    default: defaultWorkers,
    describe: "threads",
  })
  .option("twice", {
    type: "boolean",
    default: false,
    describe: "run every seed twice and compare the hashes of the traces",
  })
  .option("hashes", {
    type: "string",
    normalize: true,
    describe: "write the hash of each seed's trace to this file: equal before and after a refactoring",
  })
  .option("coverage", {
    type: "boolean",
    default: false,
    describe: "say which lines of the server and the SDK no run reached, not only which functions; slower",
  })
  .option("keep-going", {
    type: "boolean",
    default: false,
    describe: "go on after a violation, and list them all",
  })
  .option("shrink", { type: "boolean", default: true, describe: "reduce a failing run" })
  .option("trace", {
    type: "number",
    default: TRACE_LINES_DEFAULT,
    describe: "events shown before a violation",
  })
  .example("$0 --seeds 1000", "a thousand seeds")
  .example("$0 --seed 4711", "one seed again, exactly")
  .example("$0 --seeds 300 --hashes before", "then the same after a refactoring, and diff")
  .example("$0 --mutation read-index-without-quorum", "until the mutation is caught")
  .epilogue(
    [
      "Exit code: 0 all promises were kept, 1 one was broken, 2 too little happened to say so, 3 unusable arguments.",
      `Whether enough happened is judged from ${SEEDS_MIN} seeds on, without --options or --mutation.`,
    ].join("\n"),
  )
  .strict()
  .check(wholeNumbers({ seed: 0, seeds: 1, outages: 1, workers: 1, trace: 0 }))
  .fail(fail)
  .version(false)
  .parse();

const isFresh = given.minutes !== undefined || given.outages !== undefined;
const first = given.seed ?? (isFresh ? seedFromClock() : 1);
if (isFresh) console.log(`seeds from ${first} on`);
const count =
  given.minutes !== undefined
    ? Number.MAX_SAFE_INTEGER - first
    : (given.outages ?? given.seeds ?? (given.seed === undefined ? SEEDS_DEFAULT : 1));
const overrides: Overrides = {
  ...given.options,
  ...(given.outages === undefined ? {} : { theme: "outages" }),
  ...(given.nodes === undefined ? {} : { nodes: given.nodes }),
};
process.exitCode = await withBundleFolder(simulate).catch((error: Error) => fail(undefined, error));

function parseOptions(text: string | undefined): Overrides {
  if (text === undefined) return {};
  try {
    const parsed: unknown = JSON.parse(text);
    if (typeof parsed === "object" && parsed !== null && !Array.isArray(parsed)) return parsed;
  } catch {
    // The parse error is reported below.
  }
  throw new Error("--options takes an object in JSON, as a failure prints it");
}

/**
 * Derives a seed below 2^31 from the clock, spaced so that runs started at different times use different seed
 * ranges.
 */
function seedFromClock(): number {
  return Math.imul(Math.floor(Date.now() / 1_000), 0x9e3779b1) >>> 1;
}

/** Whether a file, by its path in the checkout, is part of the product. */
function isProduct(file: string): boolean {
  return file.startsWith("server/src/") || file.startsWith("sdk/src/");
}

/** Runs the simulations and returns the exit code. */
async function simulate(folder: string): Promise<number> {
  // Create the file now, so that an invalid path fails before a long run.
  if (given.hashes !== undefined) writeFileSync(given.hashes, "");
  const mutation = given.mutation === undefined ? undefined : findMutation(given.mutation);
  const bundle = await bundleSimulation(folder, mutation);
  // The report of unused code is meaningless with few runs or with fixed options.
  const isSwarm = count >= SEEDS_MIN && mutation === undefined && Object.keys(overrides).length === 0;
  const { coverage: detailed } = given;
  const reached = isSwarm || detailed ? new ReachedCode(bundle, root, isProduct) : undefined;
  const pool = new Pool(
    bundle,
    given.workers,
    reached && { detailed, ran: (functions) => reached.add(functions) },
  );
  const unused = new UnusedOptions();
  const summary = new Summary();
  const themes = new ThemeFloors();
  const startedMs = performance.now();
  const deadlineMs =
    given.minutes === undefined ? Number.POSITIVE_INFINITY : startedMs + given.minutes * 60_000;
  let failing: SeedResult | undefined;
  let nextProgressMs = startedMs + PROGRESS_INTERVAL_MS;
  const hashes = new TraceHashes();
  const told = (result: SeedResult): boolean => {
    summary.add(result);
    themes.add(result);
    unused.add(result.options);
    const earlier = hashes.add(result);
    if (earlier !== undefined && earlier !== result.traceHash) {
      failing ??= {
        ...result,
        violation: {
          invariant: "DETERMINISM",
          message: `trace hash ${earlier}, then ${result.traceHash}`,
          details: "",
          stack: "",
          trace: [],
        },
      };
    }
    if (result.violation !== undefined && (failing === undefined || result.seed < failing.seed))
      failing = result;
    if (performance.now() >= nextProgressMs) {
      nextProgressMs = performance.now() + PROGRESS_INTERVAL_MS;
      console.error(
        `${summary.runs} seeds, ${(summary.simulatedMs / 3_600_000).toFixed(1)} simulated hours …`,
      );
    }
    if (given.keepGoing && result.violation !== undefined) {
      console.log(
        `seed ${result.seed}: ${result.violation.invariant} ${result.violation.message.split("\n", 1)[0]} ${result.violation.details}`,
      );
    }
    return failing === undefined || given.keepGoing;
  };
  await pool.run(
    generateSeeds(first, count),
    overrides,
    (result) => told(result) && performance.now() < deadlineMs,
  );
  if (given.twice && failing === undefined) await pool.run(hashes.seeds, overrides, told);
  if (given.hashes !== undefined) writeFileSync(given.hashes, hashes.text());
  if (failing !== undefined) await report(failing, pool);
  console.log(`${summary.text()}\ncode: ${await nameOfCode(bundle)}`);
  if (detailed && reached !== undefined) console.log(reached.text());
  else if (reached !== undefined) {
    const functions = reached.unusedFunctions();
    if (functions.length > 0) console.log(["code that no run used:", ...functions].join("\n  "));
  }
  if (isSwarm) for (const line of unused.text()) console.log(line);
  if (failing !== undefined) return EXIT_CODES.violated;
  const lacking: string[] = [];
  if (given.outages !== undefined) {
    lacking.push(...unjudgedOutages(summary), ...unjudgedPairs(summary));
    if (lacking.length === 0) console.log("judged: every kind of outage, and every activity on every path");
  } else if (mutation === undefined && given.options === undefined) lacking.push(...missedFloors(summary));
  // With fixed options, not every kind of fault can occur.
  if (mutation === undefined && Object.keys(overrides).length === 0) lacking.push(...themes.missedFloors());
  for (const each of lacking) console.log(`too little: ${each}`);
  return lacking.length > 0 ? EXIT_CODES.missedFloors : EXIT_CODES.ok;
}

async function report(failing: SeedResult, pool: Pool): Promise<void> {
  show(failing, "");
  if (!given.shrink || failing.violation?.invariant === "DETERMINISM") return;
  console.error("shrinking …");
  const smaller = await shrink(
    failing,
    (options) => pool.runOne(failing.seed, options),
    (text) => console.error(text),
  );
  if (smaller !== failing) show(smaller, " (shrunk)");
}

function show({ seed, options, violation, simulatedMs, traceHash }: SeedResult, what: string): void {
  if (violation === undefined) return;
  const mutated = given.mutation === undefined ? "" : ` --mutation ${given.mutation}`;
  const fixed = what === "" ? JSON.stringify(overrides) : JSON.stringify(options);
  const again = fixed === "{}" ? "" : ` --options '${fixed}'`;
  const twice = violation.invariant === "DETERMINISM" ? " --twice" : "";
  console.log(
    [
      `seed ${seed}${what}: ${violation.invariant} violated at ${(simulatedMs / 1_000).toFixed(3)} s, trace ${traceHash}`,
      violation.message,
      violation.details,
      `options: ${JSON.stringify(options)}`,
      ...(given.trace > 0 ? ["the last events:", ...violation.trace.slice(-given.trace)] : []),
      violation.invariant === "UNEXPECTED" ? violation.stack : "",
      `again: npm run simulate -- --seed ${seed}${mutated}${again}${twice}`,
      "",
    ].join("\n"),
  );
}
