import { existsSync, readdirSync, statSync } from "node:fs";
import { join, resolve } from "node:path";
import { InputError } from "../checks/input-error.ts";
import { reasonOf } from "../checks/reason.ts";
import type { RunResults } from "../runs/results.ts";
import { type RunOptions, run } from "../runs/run.ts";
import { EXIT_CODES } from "./exit-codes.ts";

/** Exit code after an interrupt, as in shells for SIGINT. */
const EXIT_INTERRUPTED = 130;

/**
 * Returns the run's output directory: `--out`, or a timestamped name by default. Throws {@link InputError} if
 * it is not empty, because servers would load an earlier run's data while the checker assumes an empty store.
 */
export function directoryOf(out: string | undefined): string {
  if (out === undefined) return resolve(join("jepsen-runs", new Date().toISOString().replaceAll(":", "-")));
  if (existsSync(out) && !(statSync(out).isDirectory() && readdirSync(out).length === 0)) {
    throw new InputError(`--out: expected a new or empty directory, but ${out} is neither`);
  }
  return resolve(out);
}

/** A random seed, for runs without `--seed`. */
export function drawSeed(): number {
  return Math.floor(Math.random() * 2 ** 32);
}

/** Signals that end a run gracefully: Ctrl-C, a supervisor's stop, a closed terminal. */
const ENDING_SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

/**
 * Runs experiments one after the other, even after failures, and reports the results. The first signal stops
 * the servers and then ends the process; a second one ends it at once. Returns the exit code of the worst
 * result. The caller must then exit explicitly: a client closed while dialling a dead node would delay the
 * exit by two minutes.
 */
export async function execute(
  experiments: readonly RunOptions[],
  onResults: (results: RunResults) => void,
): Promise<number> {
  const interrupt = new AbortController();
  const onSignal = (): void => {
    // Exiting kills the servers.
    if (interrupt.signal.aborted) process.exit(EXIT_INTERRUPTED);
    console.error("interrupted: stopping the run");
    interrupt.abort(new Error("interrupted"));
  };
  for (const signal of ENDING_SIGNALS) process.on(signal, onSignal);
  const codes: number[] = [];
  for (const experiment of experiments) {
    try {
      const results = await run(experiment, (line) => console.error(line), interrupt.signal);
      onResults(results);
      codes.push(EXIT_CODES[results.verdict]);
    } catch (error) {
      if (interrupt.signal.aborted) return EXIT_INTERRUPTED;
      if (error instanceof InputError) {
        console.error(error.message);
        codes.push(EXIT_CODES.input);
        continue;
      }
      const reason = reasonOf(error);
      console.error(`the experiment failed: ${reason}; see ${experiment.directory}`);
      codes.push(EXIT_CODES.harness);
    }
  }
  for (const signal of ENDING_SIGNALS) process.off(signal, onSignal);
  // An illegal history takes precedence over all other results.
  return codes.includes(EXIT_CODES.illegal) ? EXIT_CODES.illegal : Math.max(...codes);
}
