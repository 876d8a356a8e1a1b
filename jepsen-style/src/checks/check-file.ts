import { availableParallelism } from "node:os";
import { Worker } from "node:worker_threads";
import type { WorkerMessage, WorkerTask } from "./check-worker.js";
import { InputError, invalidArgument } from "./input-error.js";
import type { CheckRequest, Progress } from "./reading.js";
import { type CheckReport, mergeReports } from "./report.js";
import type { Share } from "./share.js";
import { checkIfSmall, seemsToHaveOneKey } from "./shortcuts.js";

/** Memory that a check may take, in MiB: half for the history, half for the caches of its searches. */
export const MEMORY_MIB = { min: 64, max: 65_536, standard: 2_048 } as const;

/** Milliseconds past its time limit for which a thread may still return a result. */
const GRACE_MS = 2_000;

/** Maximum number of threads. Each thread parses the whole file, so more would gain little. */
const THREADS_MAX = 8;

/** Minimum memory per thread, in MiB. */
const THREAD_MIB_MIN = 64;

const WORDS_PER_MIB = 2 ** 18;

/** Resource limits for checking a history file. */
export interface FileCheckOptions {
  /** After this time, in milliseconds, the verdict is unknown; unlimited by default. */
  readonly timeLimitMs?: number | undefined;
  /**
   * Memory for all threads together, in MiB; default {@link MEMORY_MIB}.standard. Beyond it the verdict is
   * unknown.
   */
  readonly memoryMib?: number | undefined;
  /** The number of threads, each of which checks a subset of the keys. Default: one per processor. */
  readonly threads?: number | undefined;
  /** Called periodically with the progress of the slowest thread. */
  readonly progress?: (progress: Progress) => void;
}

/**
 * Checks a history file. All but trivial files are checked in worker threads, so that the time and memory
 * limits can be enforced. The first thread that finds the history illegal stops the others. Rejects with
 * {@link InputError} if the file is not a valid history for the model.
 */
export async function checkFile(request: CheckRequest, options: FileCheckOptions = {}): Promise<CheckReport> {
  if (request?.file === undefined || request.model?.name === undefined)
    throw invalidArgument("checkFile", "{ file, model: { name } }", request);
  const startedAt = performance.now();
  const small = options.threads === undefined ? checkIfSmall(request) : undefined;
  if (small !== undefined) return mergeReports([small], Math.round(performance.now() - startedAt));
  // Transactions span keys, so the check cannot be partitioned by key.
  const isIndivisible =
    request.model.name === "list-append" || (options.threads === undefined && seemsToHaveOneKey(request));
  const mayHave = Math.floor((options.memoryMib ?? MEMORY_MIB.standard) / THREAD_MIB_MIN);
  const threads = isIndivisible
    ? 1
    : (options.threads ?? Math.min(availableParallelism(), THREADS_MAX, mayHave));
  const workers: Worker[] = [];
  let overdue: NodeJS.Timeout | undefined;
  try {
    const reports = await new Promise<CheckReport[]>((resolve, reject) => {
      const done: CheckReport[] = [];
      let refuted: CheckReport | undefined;
      const progress = Array.from(
        { length: threads },
        (): Progress => ({ lines: 0, decided: 0, partitions: 0 }),
      );
      const finish = (report: CheckReport): void => {
        done.push(report);
        if (done.length === threads || report.verdict === "illegal") resolve(done);
      };
      for (let index = 0; index < threads; index++) {
        const worker = startWorker(request, { index, count: threads }, options);
        workers.push(worker);
        worker.on("message", (message: WorkerMessage) => {
          switch (message.kind) {
            case "progress":
              progress[index] = message.progress;
              options.progress?.(slowest(progress));
              break;
            case "refuted":
              refuted = message.report;
              break;
            case "report":
              finish(message.report);
              break;
            case "refused":
              reject(new InputError(message.message));
              break;
          }
        });
        worker.on("error", (error: Error) => {
          if (!("code" in error && error.code === "ERR_WORKER_OUT_OF_MEMORY")) reject(error);
          else finish(refuted ?? givenUp(request, "the memory limit was reached", progress[index]));
        });
      }
      if (options.timeLimitMs === undefined) return;
      overdue = setTimeout(() => {
        resolve([...done, refuted ?? givenUp(request, "the time limit was reached", slowest(progress))]);
      }, options.timeLimitMs + GRACE_MS);
    });
    return mergeReports(reports, Math.round(performance.now() - startedAt));
  } finally {
    clearTimeout(overdue);
    await Promise.all(workers.map((worker) => worker.terminate()));
  }
}

function startWorker(request: CheckRequest, share: Share, options: FileCheckOptions): Worker {
  const memoryMib = Math.ceil((options.memoryMib ?? MEMORY_MIB.standard) / 2 / share.count);
  const task: WorkerTask = {
    request,
    share,
    timeLimitMs: options.timeLimitMs,
    cacheWordsMax: memoryMib * WORDS_PER_MIB,
  };
  return new Worker(new URL("./check-worker.js", import.meta.url), {
    workerData: task,
    resourceLimits: { maxOldGenerationSizeMb: memoryMib },
  });
}

function slowest(progress: readonly Progress[]): Progress {
  return progress.reduce((a, b) => (share(b) < share(a) ? b : a));
}

/**
 * Converts a thread's progress to a number: below 1 while reading, then 1 plus the fraction of partitions
 * decided.
 */
function share({ lines, decided, partitions }: Progress): number {
  return partitions === 0 ? 1 - 1 / (1 + lines) : 1 + decided / partitions;
}

/** Builds the report for a thread that had to be terminated. */
function givenUp(request: CheckRequest, reason: string, progress: Progress | undefined): CheckReport {
  const { lines = 0, decided = 0, partitions = 0, search } = progress ?? {};
  const reached =
    partitions === 0
      ? `after ${lines} lines, before the history was read`
      : `with ${decided} of ${partitions} partitions decided`;
  const explained =
    search === undefined
      ? ""
      : `\n  ${search.partition}: a valid order explains ${search.explained} of ${search.completed} completed operations`;
  const hint =
    partitions === 0
      ? "raise that limit, or split the history by key"
      : "raise that limit, or use fewer clients and operations for each key";
  return {
    verdict: "unknown",
    explanation: `unknown: ${reason} ${reached}${explained}\nhint: ${hint}`,
    model: request.model.name,
    operations: 0,
    indeterminate: 0,
    partitions,
    durationMs: 0,
    undecided: [],
  };
}
