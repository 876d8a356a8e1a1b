import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";

/** One iteration of a worker's loop. Calls `record` with the start time of each acknowledged operation. */
export type Work = (worker: number, record: (beganMs: number) => void) => Promise<void>;

/** Wraps a single operation as timed work. */
export function timed(operation: (worker: number) => Promise<unknown>): Work {
  return (worker, record) => {
    const beganMs = performance.now();
    return operation(worker).then(() => record(beganMs));
  };
}

/** A period of load, which ends after `count` operations or `ms`, whichever comes first. */
export interface Slice {
  readonly count: number;
  readonly ms: number;
  /** Milliseconds between two operations of a worker. */
  readonly pauseMs: number;
}

export interface SliceResult {
  /** Time from the first request to the last response. */
  readonly elapsedMicros: number;
  /** The latency of each operation. */
  readonly micros: readonly number[];
}

/**
 * Implements the load generator protocol: prints `ready`, then runs one time slice for each input line `COUNT
 * MS PAUSE_MS` and prints the result as a JSON line, until stdin closes.
 */
export async function serveSlices(work: Work, workers: number): Promise<void> {
  process.stdout.write("ready\n");
  for await (const line of createInterface(process.stdin)) {
    const [count = 0, ms = 0, pauseMs = 0] = line.split(" ").map(Number);
    process.stdout.write(`${JSON.stringify(await runSlice(work, workers, { count, ms, pauseMs }))}\n`);
  }
}

/** Runs `workers` loops of `work` for one slice. */
export async function runSlice(
  work: Work,
  workers: number,
  { count, ms, pauseMs }: Slice,
): Promise<SliceResult> {
  const micros: number[] = [];
  const microsSince = (beganMs: number): number => Math.round((performance.now() - beganMs) * 1_000);
  const record = (beganMs: number): void => void micros.push(microsSince(beganMs));
  const startMs = performance.now();
  await Promise.all(
    Array.from({ length: workers }, async (_, worker) => {
      while (micros.length < count && performance.now() - startMs < ms) {
        await work(worker, record);
        if (pauseMs > 0) await sleep(pauseMs);
      }
    }),
  );
  return { elapsedMicros: microsSince(startMs), micros };
}

/** Runs an operation for each item, at most `inFlight` at a time. */
export async function forEach<Item>(
  items: readonly Item[],
  inFlight: number,
  operation: (item: Item) => Promise<unknown>,
): Promise<void> {
  const left = items.values();
  const worker = async (): Promise<void> => {
    for (const item of left) await operation(item);
  };
  await times(inFlight, worker);
}

/** Runs `count` operations at the same time. */
export function times<Result>(
  count: number,
  operation: (index: number) => Promise<Result>,
): Promise<Result[]> {
  return Promise.all(Array.from({ length: count }, (_, i) => operation(i)));
}
