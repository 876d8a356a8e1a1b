import { nodeBounds } from "../bounds.ts";
import { overloaded, stopping } from "../failure.ts";
import type { Part } from "../part.ts";
import type { ReadCallback } from "./reads.ts";

/** Maximum queued reads to run per event-loop iteration. Each may take as long as a small list. */
const READS_AT_ONCE = 64;

/**
 * Queues reads while an entry is applied in steps. The state machine never exposes a partly applied entry, so
 * a direct read would run all remaining steps and block the node.
 */
export class ApplyBarrier implements Part {
  #waiting: ReadCallback[] = [];
  #isOpen = true;

  /** Whether the last entry is fully applied and all parts of the node have been notified. */
  get isOpen(): boolean {
    return this.#isOpen;
  }

  /** Marks an entry as partly applied. */
  begin(): void {
    this.#isOpen = false;
  }

  /** Called once the entry is applied. Runs the queued reads, in steps, before the next entry may begin. */
  *end(): Generator<void, void> {
    this.#isOpen = true;
    while (this.#waiting.length > 0) {
      for (const read of this.#waiting.splice(0, READS_AT_ONCE)) read();
      yield;
    }
  }

  /** Runs a read now, or once the current entry is applied. */
  add(read: ReadCallback): void {
    if (this.#isOpen) read();
    else if (this.#waiting.length < nodeBounds.pendingReadsMax) this.#waiting.push(read);
    else read(overloaded("reads waiting for a large change to finish", nodeBounds.pendingReadsMax));
  }

  stop(): void {
    for (const read of this.#waiting.splice(0)) read(stopping);
  }
}
