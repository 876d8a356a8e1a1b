import { invariant } from "../invariant.js";
import type { StepBudget } from "../step-budget.js";
import type { ChangeLog } from "./change-log.js";
import type { Change, HistoryReader } from "./entry.js";
import type { ValueSource } from "./stored-entry.js";
import type { Value } from "./value.js";

/** What a read from the storage counts towards a step: it may have to wait for the disk. */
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

  /** @throws Error when the history has lost the change. */
  change(seq: number): Change {
    const recent = this.#changeLog.bySeq(seq);
    if (recent !== undefined) return recent;
    const stored = this.#history.change(seq);
    invariant(stored !== undefined, `change ${seq} is missing from the history`);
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
