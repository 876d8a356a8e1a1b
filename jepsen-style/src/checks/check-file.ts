import { existsSync, statSync } from "node:fs";
import { Worker } from "node:worker_threads";
import { programFile } from "#common/package-files";
import type { WorkerMessage, WorkerTask } from "./check-worker.ts";
import { InputError, invalidArgument } from "./input-error.ts";
import { type CheckRequest, type Progress, textsOf } from "./reading.ts";
import type { CheckReport } from "./report.ts";

/** Memory that a check may take, in MiB: half for the history, half for the caches of its searches. */
export const MEMORY_MIB = { min: 64, max: 65_536, standard: 2_048 } as const;

/** Milliseconds past its time limit for which the thread may still return a result. */
const GRACE_MS = 2_000;

/** Within these size and step limits, a check is faster than starting a thread. */
const SMALL_BYTES_MAX = 4_096;
const SMALL_STEPS_MAX = 2_000;

/** The thread's young generation. With V8's default, a long history takes a third more CPU time to read. */
const YOUNG_MIB = { max: 192, share: 0.2 } as const;

const WORDS_PER_MIB = 2 ** 18;

/** Resource limits for checking a history file. */
export interface FileCheckOptions {
  /** After this time, in milliseconds, the verdict is unknown; unlimited by default. */
  readonly timeLimitMs?: number | undefined;
  /** Memory in MiB; default {@link MEMORY_MIB}.standard. Beyond it the verdict is unknown. */
  readonly memoryMib?: number | undefined;
  /** Called periodically with the progress of the check. */
  readonly progress?: (progress: Progress) => void;
}

/**
 * Checks a history file. All but trivial files are checked in a worker thread, so that the time and memory
 * limits can be enforced. Rejects with {@link InputError} if the file is not a valid history for the model.
 */
export async function checkFile(request: CheckRequest, options: FileCheckOptions = {}): Promise<CheckReport> {
  if (request?.file === undefined || request.model?.name === undefined)
    throw invalidArgument("checkFile", "{ file, model: { name } }", request);
  const startedAt = performance.now();
  const report = (await checkIfSmall(request)) ?? (await checkInThread(request, options));
  return { ...report, durationMs: Math.round(performance.now() - startedAt) };
}

/** Checks a trivial history in the calling thread. Returns undefined if the history is not trivial. */
async function checkIfSmall(request: CheckRequest): Promise<CheckReport | undefined> {
  // Custom models always run in a worker thread, which can be terminated if the model hangs.
  if (request.model.name === "custom" || request.moreFiles?.length || !isSmall(request.file))
    return undefined;
  const { checkTexts, isInputProblem } = await import("./history-check.ts");
  try {
    const report = checkTexts(textsOf(request), request, { partitionStepsMax: SMALL_STEPS_MAX });
    return report.undecided?.length ? undefined : report;
  } catch (cause) {
    throw isInputProblem(cause) ? new InputError(cause.message, { cause }) : cause;
  }
}

function isSmall(file: string): boolean {
  const stats = existsSync(file) ? statSync(file) : undefined;
  return stats?.isFile() === true && stats.size <= SMALL_BYTES_MAX;
}

async function checkInThread(request: CheckRequest, options: FileCheckOptions): Promise<CheckReport> {
  const { timeLimitMs } = options;
  const halfMib = Math.ceil((options.memoryMib ?? MEMORY_MIB.standard) / 2);
  const task: WorkerTask = { request, timeLimitMs, cacheWordsMax: halfMib * WORDS_PER_MIB };
  const worker = new Worker(programFile("checker/check-worker"), {
    workerData: task,
    resourceLimits: {
      maxOldGenerationSizeMb: halfMib,
      maxYoungGenerationSizeMb: Math.min(YOUNG_MIB.max, YOUNG_MIB.share * halfMib),
    },
  });
  const { promise, resolve, reject } = Promise.withResolvers<CheckReport>();
  let refuted: CheckReport | undefined;
  let progress: Progress | undefined;
  const giveUp = (reason: string): void => resolve(refuted ?? givenUp(request, reason, progress));
  worker.on("message", (message: WorkerMessage) => {
    switch (message.kind) {
      case "progress":
        progress = message.progress;
        options.progress?.(progress);
        break;
      case "refuted":
        refuted = message.report;
        break;
      case "report":
        resolve(message.report);
        break;
      case "refused":
        reject(new InputError(message.message));
        break;
    }
  });
  worker.on("error", (error: Error) => {
    if ("code" in error && error.code === "ERR_WORKER_OUT_OF_MEMORY") giveUp("the memory limit was reached");
    else reject(error);
  });
  const overdue =
    timeLimitMs === undefined
      ? undefined
      : setTimeout(giveUp, timeLimitMs + GRACE_MS, "the time limit was reached");
  try {
    return await promise;
  } finally {
    clearTimeout(overdue);
    await worker.terminate();
  }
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
