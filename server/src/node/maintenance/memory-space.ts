import type { Logger } from "pino";
import { bounds } from "../../bounds.js";
import type { StateMachine } from "../../state-machine/index.js";
import type { WatchedHeap } from "../node-options.js";
import type { Part } from "../part.js";

/**
 * The shares of the memory limit at which a node becomes low on memory, and below which it no longer is. The
 * rest is for work and garbage.
 */
const LOW_SHARE = 0.8;
const AMPLE_SHARE = 0.7;

/** By what share the state must shrink before a garbage collection is worthwhile. */
const SHRUNK_SHARE = 0.1;

/** Dependencies of {@link MemorySpace}. */
export interface MemorySpaceParts {
  /** Undefined when memory is not watched. */
  readonly heap: WatchedHeap | undefined;
  readonly state: { readonly machine: Pick<StateMachine, "spaceBytes"> };
  readonly logger: Logger;
}

/**
 * Watches how much memory is left for the state, to act before it runs out: the node would crash, and could
 * not load its state again either. The memory is measured because the counted bytes of the state do not tell
 * how much memory it takes.
 */
export class MemorySpace implements Part {
  readonly #parts: MemorySpaceParts;
  #nextMs = 0;
  #low = false;
  #hasPolled = false;
  /** The largest size of the state since the last garbage collection that was requested here. */
  #peakBytes = 0;

  constructor(parts: MemorySpaceParts) {
    this.#parts = parts;
  }

  /** Whether free memory is low. */
  get isLow(): boolean {
    return this.#low;
  }

  /** The share of the heap that live objects take, from 0 to 1; undefined while unknown. */
  get heapShare(): number | undefined {
    return this.#parts.heap?.share;
  }

  /** Bytes left under the nearer memory limit; infinite when memory is not watched. */
  get freeBytes(): number {
    return this.#parts.heap?.freeBytes ?? Number.POSITIVE_INFINITY;
  }

  /** A human-readable description of the shortage; undefined if there is none. */
  get warning(): string | undefined {
    return this.#low
      ? "low on memory: the state nearly fills the memory limit of the container or the heap limit (--max-old-space-size)"
      : undefined;
  }

  /** Checks again, if the last check was long enough ago. */
  tick(nowMs: number): void {
    const { heap, state, logger } = this.#parts;
    if (heap === undefined || nowMs < this.#nextMs) return;
    this.#nextMs = nowMs + bounds.memoryPollMs;
    const { share } = heap;
    // The state was just loaded and may fill the memory already. A collection delays nobody yet.
    if (share === undefined && !this.#hasPolled) heap.collect();
    this.#hasPolled = true;
    const { spaceBytes } = state.machine;
    this.#peakBytes = Math.max(this.#peakBytes, spaceBytes);
    if (share === undefined || share >= (this.#low ? AMPLE_SHARE : LOW_SHARE) === this.#low) {
      // While puts are refused, V8 has no reason to collect what was deleted.
      if (this.#low && spaceBytes < this.#peakBytes * (1 - SHRUNK_SHARE)) {
        this.#peakBytes = spaceBytes;
        heap.collect();
      }
      return;
    }
    this.#low = !this.#low;
    if (this.warning === undefined) logger.info({ share }, "free memory is sufficient again");
    else
      logger.warn({ share }, `${this.warning}: delete keys, or raise the limit before the node has to stop`);
  }
}
