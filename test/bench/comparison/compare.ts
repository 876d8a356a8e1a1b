import { mkdtempSync, writeFileSync } from "node:fs";
import { cpus, tmpdir } from "node:os";
import { join } from "node:path";
import { findSystem } from "../systems/installed.ts";
import { baseline } from "../systems/quorate.ts";
import type { Installed } from "../systems/system.ts";
import { trials } from "../trials/trials.ts";
import { cases } from "./cases.ts";
import { compareLoads } from "./compare-loads.ts";
import { Contender } from "./contender.ts";
import { type Options, readOptions } from "./options.ts";
import { Progress, type Step } from "./progress.ts";
import { report } from "./report.ts";
import type { Results, Row, TrialRow } from "./results.ts";

/** Seconds that a load generator takes to start and to warm up. */
const WARM_UP_SECONDS = 6;

/** A trial runs in its quick form if less than this fraction of its usual time is available. */
const QUICK_SHARE = 0.7;

/**
 * Benchmarks Quorate, and optionally other systems, and prints the results. Failures are reported without
 * aborting the run.
 */
export async function compare(args: string[]): Promise<void> {
  const options = readOptions(args);
  if (options === undefined) return;
  const installed: Installed[] = [];
  for (const name of ["quorate", ...options.peers] as const) installed.push(await findSystem[name]());
  installed.push(...options.baselines.map(baseline));
  const results = {
    date: new Date().toISOString(),
    machine: { processors: cpus().length, model: cpus()[0]?.model ?? "", node: process.version },
    measuredMs: options.measuredMs,
    rounds: options.rounds,
    systems: installed.map(({ name, title, version }) => ({ name, title, version })),
    rows: [] as Row[],
    secured: [] as Row[],
    trials: [] as TrialRow[],
  } satisfies Results;
  const keep = (): void => {
    if (options.output !== undefined) {
      writeFileSync(options.output, `${JSON.stringify(results, undefined, 2)}\n`);
    }
  };
  const loads = options.cases.flatMap((name) =>
    (options.sizes ?? cases[name].sizes).map((size) => ({ name, size })),
  );
  const dir = mkdtempSync(join(tmpdir(), "loads-"));
  const contenders = (options.secure ? [false, true] : [false]).flatMap((isSecured) =>
    installed.map((each) => new Contender(each, dir, isSecured)),
  );
  const steps = [
    ...loads.map(({ name, size }) => loadStep(`${name} ${size}`, contenders.length, options)),
    ...options.trials.map((name) => ({ name, seconds: trials[name].seconds(options.quick) })),
  ];
  const progress = new Progress(steps, options.secondsMax);

  try {
    for (const { name, size } of loads) {
      const rounds = Math.max(1, Math.round(options.rounds * progress.next()));
      const row = await compareLoads(contenders, name, size, { ...options, rounds }, dir);
      results.rows.push({ ...row, outcomes: row.outcomes.slice(0, installed.length) });
      if (options.secure) results.secured.push({ ...row, outcomes: row.outcomes.slice(installed.length) });
      keep();
    }
  } finally {
    await Promise.all(contenders.map((each) => each[Symbol.asyncDispose]()));
  }
  for (const name of options.trials) {
    const quick = progress.next() < QUICK_SHARE || options.quick;
    results.trials.push({ trial: name, outcomes: await trials[name].run(installed, quick, options.storm) });
    keep();
  }
  process.stdout.write(`${report(results)}\n`);
}

function loadStep(name: string, systems: number, { rounds, measuredMs }: Options): Step {
  return { name, seconds: systems * ((rounds * measuredMs) / 1_000 + WARM_UP_SECONDS) };
}
