import { statSync } from "node:fs";
import { HistoryReader } from "../history/operations.js";
import { readLines } from "./lines.js";
import type { CheckRequest } from "./reading.js";
import type { CheckReport } from "./report.js";
import { ALL_KEYS, checkShare, isInputProblem } from "./share.js";

/** Within these size and step limits, a check is faster than starting a thread. */
const SMALL_BYTES_MAX = 4_096;
const SMALL_STEPS_MAX = 2_000;
/** The number of characters sampled from the start of a file: about a thousand events. */
const HEAD_CHARACTERS = 100_000;

/** Checks a trivial history in the calling thread. Returns undefined if the history is not trivial. */
export function checkIfSmall(request: CheckRequest): CheckReport | undefined {
  return unlessInvalid(request, (size) => {
    // Custom models always run in a worker thread, which can be terminated if the model hangs.
    if (size > SMALL_BYTES_MAX || request.model.name === "custom") return undefined;
    const report = checkShare(request, ALL_KEYS, { partitionStepsMax: SMALL_STEPS_MAX });
    return report.verdict === "unknown" ? undefined : report;
  });
}

/**
 * Whether the start of the history uses only one key. Work is split by key, so additional threads would not
 * help.
 */
export function seemsToHaveOneKey(request: CheckRequest): boolean {
  const keys = new Set<unknown>();
  const reader = new HistoryReader(({ invoke }) => void keys.add(invoke.key), request);
  unlessInvalid(request, () => reader.events.read([{ lines: readHead(request.file) }]));
  return keys.size <= 1;
}

function* readHead(file: string): Iterable<string> {
  let left = HEAD_CHARACTERS;
  for (const line of readLines(file)) {
    yield line.slice(0, left);
    left -= line.length + 1;
    if (left <= 0) return;
  }
}

/**
 * Runs `work` if the request is for a single regular file. Input errors are ignored here, because the worker
 * threads report them.
 */
function unlessInvalid<Result>(
  { file, moreFiles = [] }: CheckRequest,
  work: (size: number) => Result,
): Result | undefined {
  try {
    const stats = statSync(file);
    return stats.isFile() && moreFiles.length === 0 ? work(stats.size) : undefined;
  } catch (error) {
    if (isInputProblem(error)) return undefined;
    throw error;
  }
}
