import { bounds } from "../../bounds.js";
import { overloaded, stopping } from "../failure.js";
import type { Part } from "../part.js";
import type { Fresh } from "./reads.js";

/** Reads that are made in one turn after an entry: each may take as long as a small list. */
const READS_AT_ONCE = 64;

/**
 * Reads that wait while an entry is applied in steps. The state machine shows no reader a part of an entry:
 * it would take all steps that are left at once, while the node stands still.
 */
export class ApplyBarrier implements Part {
  #waiting: Fresh[] = [];
  #whole = true;

  /** Whether the state is that after an entry, and every part of the node was told of it. */
  get isWhole(): boolean {
    return this.#whole;
  }

  /** An entry is applied in part. */
  begin(): void {
    this.#whole = false;
  }

  /** The entry is applied. Makes the reads that wait, in steps, before the next entry may begin. */
  *ending(): Generator<void, void> {
    this.#whole = true;
    while (this.#waiting.length > 0) {
      for (const read of this.#waiting.splice(0, READS_AT_ONCE)) read();
      yield;
    }
  }

  /** Makes a read, now or at the end of the entry. */
  add(read: Fresh): void {
    if (this.#whole) read();
    else if (this.#waiting.length < bounds.pendingReadsMax) this.#waiting.push(read);
    else read(overloaded("reads waiting for a large change to finish", bounds.pendingReadsMax));
  }

  stop(): void {
    for (const read of this.#waiting.splice(0)) read(stopping);
  }
}
