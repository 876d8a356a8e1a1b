import { bounds } from "../../bounds.js";
import type { Steps } from "../../state-machine/index.js";

/** Entries read in one step: some milliseconds, if their values are in memory. */
export const STEP_ENTRIES = 1_024;

/** Bytes that count as much towards a step as one entry. */
const ENTRY_BYTES = bounds.unreservedBytesMax / STEP_ENTRIES;

/** Divides a long read into steps, by size and by time: values may have to come from a slow disk. */
export class ReadStep {
  /** The entries that this step may still read. */
  left = STEP_ENTRIES;
  #beganMs = performance.now();

  /** Charges a read to the step's budget, and yields if the budget is used up. */
  *spending(entries: number, bytes = 0): Steps<void> {
    this.left -= Math.max(entries, bytes / ENTRY_BYTES);
    if (this.left > 0 && performance.now() - this.#beganMs < bounds.readsTurnMs) return;
    yield;
    this.left = STEP_ENTRIES;
    this.#beganMs = performance.now();
  }
}
