import type { SearchProgress } from "../checkers/linearizability.ts";
import type { DialectName } from "../history/dialect.ts";
import type { HistoryText } from "../history/event-reader.ts";
import type { HistoryReader } from "../history/operations.ts";
import { readLines } from "./lines.ts";
import type { ModelChoice } from "./model-choice.ts";
import type { Findings } from "./report.ts";

/** What to check, as plain data. */
export interface CheckRequest {
  /** Path of the history. */
  readonly file: string;
  /** Additional files to merge with `file`. Their operations must have call and return times. */
  readonly moreFiles?: readonly string[] | undefined;
  readonly model: ModelChoice;
  /** The format; detected by default. */
  readonly dialect?: DialectName | undefined;
  /** Whether values are pairs of a key and the actual value. */
  readonly independent?: boolean | undefined;
}

/** The check settings that do not depend on the source of the history. */
export type CheckSettings = Omit<CheckRequest, "file" | "moreFiles">;

/** Returns the history files of a request. They are opened lazily. */
export function textsOf({ file, moreFiles = [] }: Pick<CheckRequest, "file" | "moreFiles">): HistoryText[] {
  return [file, ...moreFiles].map((path) => ({
    name: moreFiles.length > 0 ? path : undefined,
    lines: readLines(path),
  }));
}

/** The progress of a check. */
export interface Progress {
  /** Lines read. */
  readonly lines: number;
  /** Partitions decided. */
  readonly decided: number;
  /** The number of partitions; 0 while the history is read. */
  readonly partitions: number;
  /** The progress within a partition that takes long. */
  readonly search?: SearchProgress;
}

/** Callbacks for monitoring and cancelling a check. */
export interface ReadingOptions {
  /** Polled periodically. If it returns true, the check stops and reports its partial result. */
  readonly shouldStop?: () => boolean;
  /** Called periodically to report progress. */
  readonly progress?: (progress: Progress) => void;
}

/**
 * Reads the whole file; returns a report only if it had to stop early. Throws a HistoryError and the file
 * system's errors.
 */
export function readInto<Call>(
  { events }: HistoryReader<Call>,
  texts: readonly HistoryText[],
  { model }: CheckSettings,
  { shouldStop, progress }: ReadingOptions,
): Findings | undefined {
  const isComplete = events.read(texts, () => {
    progress?.({ lines: events.lines, decided: 0, partitions: 0 });
    return shouldStop?.() === true;
  });
  if (isComplete) return undefined;
  return {
    verdict: "unknown",
    explanation: `unknown: the time limit was reached after ${events.lines} lines, before the history was read`,
    model: model.name,
    operations: 0,
    indeterminate: 0,
    partitions: 0,
    undecided: [],
  };
}
