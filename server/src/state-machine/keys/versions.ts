import { invariant } from "../invariant.ts";
import type { StepBudget } from "../step-budget.ts";
import type { ChangeLog } from "./change-log.ts";
import type { Change, Entry, HistoryReader, ImageChange } from "./entry.ts";
import { StoredEntry, type ValueSource } from "./stored-entry.ts";
import type { Value } from "./value.ts";

/** The step budget cost of a storage read, which may wait for the disk. */
const STORAGE_READ_UNITS = 32;

/** Finds retained changes by their seq: in the change log, or else in the storage. */
export class Versions implements ValueSource {
  /** Values above this size stay in the storage. It affects neither results nor the hash. */
  readonly inlineBytesMax: number;
  /** The number of reads from the storage so far. */
  storageReads = 0;
  readonly #changeLog: ChangeLog;
  readonly #history: HistoryReader;
  readonly #budget: StepBudget | undefined;

  constructor(changeLog: ChangeLog, history: HistoryReader, budget?: StepBudget) {
    this.inlineBytesMax = history.inlineValueBytesMax ?? Number.POSITIVE_INFINITY;
    this.#changeLog = changeLog;
    this.#history = history;
    this.#budget = budget;
  }

  /** @throws Error if the change is missing from the history. */
  change(seq: number): Change {
    return this.#changeLog.bySeq(seq) ?? this.#counted(seq, this.#history.change(seq));
  }

  /** Returns the entry written by a change. Large values are loaded lazily. */
  entry(seq: number): Entry | undefined {
    const { entry, summary } = this.summarized(seq);
    return entry && summary ? new StoredEntry(entry, seq, summary.length, this) : entry;
  }

  /** Like `change`, but a large value may have a summary in its place. */
  summarized(seq: number): ImageChange {
    if (this.#history.summarized === undefined || this.#changeLog.bySeq(seq)) return this.change(seq);
    return this.#counted(seq, this.#history.summarized(seq));
  }

  #counted(seq: number, stored: ImageChange | undefined): ImageChange {
    invariant(stored !== undefined, () => `change ${seq} is missing from the history`);
    this.storageReads += 1;
    this.#budget?.spend(STORAGE_READ_UNITS + ((stored.entry?.value.length ?? 0) >>> 12));
    return stored;
  }

  value(seq: number): Value {
    const { entry } = this.change(seq);
    invariant(entry !== undefined, "a delete has no value");
    return entry.value;
  }
}
