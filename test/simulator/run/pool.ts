import { availableParallelism } from "node:os";
import { Worker } from "node:worker_threads";
import type { RanFunctions } from "../coverage/probe.ts";
import { ProbedWorker } from "../coverage/probed-worker.ts";
import type { Overrides } from "./options.ts";
import type { SeedResult } from "./result.ts";

/** Default number of worker threads. */
export const defaultWorkers = availableParallelism();

/** The memory above which a worker is replaced, to free what its runs have left behind. */
const WORKER_BYTES_MAX = 2 ** 30;

/**
 * A run creates many short-lived objects: a large young generation saves a tenth of the garbage collector's
 * work.
 */
const resourceLimits = { maxYoungGenerationSizeMb: 64 };

/** Options for collecting code coverage. */
export interface Probe {
  /** Whether to collect line coverage, which is slower than function coverage. */
  readonly detailed: boolean;
  /** Receives the code coverage of each thread. */
  readonly ran: (functions: RanFunctions) => void;
}

/** Runs seeds of one bundle on several threads. */
export class Pool {
  readonly #bundle: string;
  readonly #size: number;
  readonly #probe: Probe | undefined;

  constructor(bundle: string, size = defaultWorkers, probe?: Probe) {
    this.#bundle = bundle;
    this.#size = size;
    this.#probe = probe;
  }

  /**
   * Starts the seeds in order and passes each result to `told`. Stops starting seeds once `told` returns
   * false. Resolves when all started runs have finished.
   */
  async run(
    seeds: Iterable<number>,
    overrides: Overrides,
    told: (result: SeedResult) => boolean,
  ): Promise<void> {
    const iterator = seeds[Symbol.iterator]();
    let going = true;
    const next = (): number | undefined => {
      const { value, done } = iterator.next();
      return going && done !== true ? value : undefined;
    };
    const one = async (): Promise<void> => {
      let worker: Worker | undefined;
      try {
        for (let seed = next(); seed !== undefined; seed = next()) {
          if (worker === undefined || (await bytesOf(worker)) > WORKER_BYTES_MAX) {
            await this.#retire(worker);
            worker =
              this.#probe === undefined
                ? new Worker(this.#bundle, { resourceLimits })
                : new ProbedWorker(this.#bundle, this.#probe.detailed, resourceLimits);
          }
          if (!told(await runOn(worker, seed, overrides))) going = false;
        }
        await this.#retire(worker);
      } finally {
        await worker?.terminate();
      }
    };
    await Promise.all(Array.from({ length: this.#size }, one));
  }

  async #retire(worker: Worker | undefined): Promise<void> {
    if (worker instanceof ProbedWorker) this.#probe?.ran(await worker.ran());
    await worker?.terminate();
  }

  /** Runs one seed. */
  async runOne(seed: number, overrides: Overrides): Promise<SeedResult> {
    const worker = new Worker(this.#bundle, { resourceLimits });
    try {
      return await runOn(worker, seed, overrides);
    } finally {
      await worker.terminate();
    }
  }
}

async function bytesOf(worker: Worker): Promise<number> {
  const statistics = await worker.getHeapStatistics();
  return statistics.used_heap_size + statistics.external_memory;
}

function runOn(worker: Worker, seed: number, overrides: Overrides): Promise<SeedResult> {
  return new Promise((resolve, reject) => {
    const failed = (error: Error): void => {
      worker.off("message", answered);
      reject(
        new Error(`seed ${seed}: the simulation itself failed: ${error.stack ?? error.message}`, {
          cause: error,
        }),
      );
    };
    const answered = (result: SeedResult): void => {
      worker.off("error", failed);
      resolve(result);
    };
    worker.once("message", answered);
    worker.once("error", failed);
    worker.postMessage({ seed, overrides });
  });
}

/** Yields `count` consecutive seeds starting at `first`. */
export function* generateSeeds(first: number, count: number): Iterable<number> {
  for (let seed = first; seed < first + count; seed++) yield seed;
}
