import { statSync } from "node:fs";
import { HistoryReader } from "../history/operations.js";
import { readLines } from "./lines.js";
import type { CheckRequest } from "./reading.js";
import type { CheckReport } from "./report.js";
import { checkShare, isInputProblem, WHOLE } from "./share.js";

/** Within these size and step limits, a check is faster than starting a thread. */
const SMALL_BYTES_MAX = 4_096;
const SMALL_STEPS_MAX = 2_000;
/** About a thousand events. */
const HEAD_CHARACTERS = 100_000;

/** The verdict on a trivial history, from the calling thread; undefined for any other. */
export function checkIfSmall(request: CheckRequest): CheckReport | undefined {
  return unlessInvalid(request, (size) => {
    // Only a thread can stop a custom model that does not return.
    if (size > SMALL_BYTES_MAX || request.model.name === "custom") return undefined;
    const report = checkShare(request, WHOLE, { partitionStepsMax: SMALL_STEPS_MAX });
    return report.verdict === "unknown" ? undefined : report;
  });
}

/** Whether the start of a history names one key. Further threads would then only read the file again. */
export function seemsToHaveOneKey(request: CheckRequest): boolean {
  const keys = new Set<unknown>();
  const reader = new HistoryReader(({ invoke }) => void keys.add(invoke.key), request);
  unlessInvalid(request, () => reader.events.read([{ lines: headOf(request.file) }]));
  return keys.size <= 1;
}

function* headOf(file: string): Iterable<string> {
  let left = HEAD_CHARACTERS;
  for (const line of readLines(file)) {
    yield line.slice(0, left);
    left -= line.length + 1;
    if (left <= 0) return;
  }
}

/** Runs `work` for a single regular file. The threads report any problem with it. */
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
