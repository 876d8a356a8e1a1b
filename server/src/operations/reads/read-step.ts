import { bounds } from "../../bounds.ts";
import type { Steps } from "../../state-machine/index.ts";

/** Number of entries read per step, which takes a few milliseconds if their values are in memory. */
export const STEP_ENTRIES = 1_024;

/** The number of bytes that cost as much of a step's budget as one entry. */
const ENTRY_BYTES = bounds.unreservedBytesMax / STEP_ENTRIES;

/** Divides a long read into steps, by size and by time: values may have to come from a slow disk. */
export class ReadStep {
  /** Number of entries left in this step's budget. */
  left = STEP_ENTRIES;
  #beganMs = performance.now();

  /**
   * Charges a read to the step's budget, and yields if the budget is used up. After the last read only the
   * size counts, so that a pause of the process does not make a small result wait like a large one.
   */
  *charge(entries: number, bytes = 0, isLast = false): Steps<void> {
    this.left -= Math.max(entries, bytes / ENTRY_BYTES);
    if (this.left > 0 && (isLast || performance.now() - this.#beganMs < bounds.readsTurnMs)) return;
    yield;
    this.left = STEP_ENTRIES;
    this.#beganMs = performance.now();
  }
}
