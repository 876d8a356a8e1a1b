import { parentPort } from "node:worker_threads";
import { HistoryRun } from "../history/history-run.ts";
import { setClientBounds } from "./client-bounds.ts";
import { drawOptions, type Overrides } from "./options.ts";
import type { SeedResult } from "./result.ts";
import { Simulation } from "./simulation.ts";

// Clients warn of every move to a new history, which the runs cause on purpose.
const emitWarning = process.emitWarning;
process.emitWarning = (...given: unknown[]): void => {
  if (!/^QUORATE_HISTORY_(?:MOVED|REJECTED)$/.test(Object(given[1]).code))
    Reflect.apply(emitWarning, process, given);
};

/** The request to a worker to run a seed. */
export interface RunRequest {
  readonly seed: number;
  readonly overrides: Overrides;
}

/**
 * Empties the SDK's `processWide` sets. A simulated client that was never closed stays in them, and would keep its
 * whole run in memory, with the nodes' disks.
 */
function forgetEarlierClients(): void {
  for (const key of Object.getOwnPropertySymbols(globalThis)) {
    if (!key.description?.startsWith("quorate.")) continue;
    const value: unknown = Reflect.get(globalThis, key);
    if (value instanceof Set) value.clear();
  }
}

/**
 * Runs one seed to completion. Must be called directly from an event-loop callback, never from a promise
 * continuation.
 */
export function runSeed({ seed, overrides }: RunRequest): SeedResult {
  forgetEarlierClients();
  const options = drawOptions(seed, overrides);
  setClientBounds(options.clientBounds);
  return options.theme === "history" ? new HistoryRun(options).run() : new Simulation(options).run();
}

parentPort?.on("message", (request: RunRequest) => {
  parentPort?.postMessage(runSeed(request));
});
