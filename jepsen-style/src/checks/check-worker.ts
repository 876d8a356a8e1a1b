import { getHeapStatistics } from "node:v8";
import { parentPort, workerData } from "node:worker_threads";
import { checkTexts, isInputProblem } from "./history-check.ts";
import { type CheckRequest, type Progress, textsOf } from "./reading.ts";
import type { CheckReport } from "./report.ts";
import { importModel } from "./user-module.ts";

/** Interval between progress messages, in milliseconds. */
const PROGRESS_INTERVAL_MS = 200;

/**
 * Fraction of the heap limit at which a worker stops. The margin is needed because a Map is briefly in memory
 * twice while it grows.
 */
const HEAP_SHARE_MAX = 0.6;

/** The data passed to a worker thread at startup. */
export interface WorkerTask {
  readonly request: CheckRequest;
  /** The time limit of the check in milliseconds; unlimited by default. */
  readonly timeLimitMs?: number | undefined;
  /** Memory for its searches, in 32-bit words. */
  readonly cacheWordsMax: number;
}

/** A message from a worker. */
export type WorkerMessage =
  | { readonly kind: "progress"; readonly progress: Progress }
  /** The history is illegal; a report with a counterexample may follow. */
  | { readonly kind: "refuted"; readonly report: CheckReport }
  | { readonly kind: "report"; readonly report: CheckReport }
  /** The input cannot be used. */
  | { readonly kind: "refused"; readonly message: string };

async function perform({ request, timeLimitMs, cacheWordsMax }: WorkerTask): Promise<WorkerMessage> {
  const startedAt = performance.now();
  let reportedAt = startedAt;
  try {
    const { name, module } = request.model;
    const report = checkTexts(textsOf(request), request, {
      custom: name === "custom" && module !== undefined ? await importModel(module) : undefined,
      cacheWordsMax,
      isMemoryFull,
      refuted: (report) => post({ kind: "refuted", report }),
      shouldStop: () => timeLimitMs !== undefined && performance.now() - startedAt > timeLimitMs,
      progress: (progress) => {
        const now = performance.now();
        if (now - reportedAt < PROGRESS_INTERVAL_MS) return;
        reportedAt = now;
        post({ kind: "progress", progress });
      },
    });
    return { kind: "report", report };
  } catch (error) {
    if (!isInputProblem(error)) throw error;
    return { kind: "refused", message: error.message };
  }
}

function isMemoryFull(): boolean {
  const { used_heap_size: used, heap_size_limit: limit } = getHeapStatistics();
  return used > HEAP_SHARE_MAX * limit;
}

function post(message: WorkerMessage): void {
  parentPort?.postMessage(message);
}

if (parentPort !== null) post(await perform(workerData as WorkerTask));
