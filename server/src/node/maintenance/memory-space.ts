import type { Logger } from "pino";
import type { StateMachine } from "../../state-machine/index.ts";
import { nodeBounds } from "../bounds.ts";
import type { WatchedHeap } from "../node-options.ts";
import type { Part } from "../part.ts";

/**
 * Fractions of the memory limit at which a node enters and leaves the low-memory state. The remainder is
 * headroom for requests and garbage.
 */
const LOW_SHARE = 0.8;
const AMPLE_SHARE = 0.7;

/** The fraction by which the state must shrink to make a garbage collection worthwhile. */
const SHRUNK_SHARE = 0.1;

/** The approximate memory of a lease, in bytes. */
const LEASE_BYTES = 1_000;

/** Dependencies of {@link MemorySpace}. */
export interface MemorySpaceParts {
  /** Undefined when memory is not watched. */
  readonly heap: WatchedHeap | undefined;
  readonly state: {
    readonly machine: Pick<StateMachine, "spaceBytes" | "roughLeaseCount" | "roughResultBytes">;
  };
  /** The further bytes that this node would need as the leader. */
  readonly leaderBytes: () => number;
  readonly logger: Logger;
}

/**
 * Monitors the memory available for the state. A node that ran out would crash and be unable to reload its
 * state. Actual usage is measured, because the state's logical size does not predict it.
 *
 * Invariant: the verdict does not depend on the node's role. Otherwise a leader that is low would hand over,
 * recover by that, and be given the leadership back.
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

  /** Bytes left before the first memory limit is reached, or Infinity if memory is not monitored. */
  get freeBytes(): number {
    return this.#parts.heap?.freeBytes ?? Number.POSITIVE_INFINITY;
  }

  /** A human-readable description of the shortage; undefined if there is none. */
  get warning(): string | undefined {
    return this.#low
      ? "low on memory: the state nearly fills the memory limit of the container or the heap limit (--max-old-space-size)"
      : undefined;
  }

  /** Checks memory use if the check interval has elapsed. */
  tick(nowMs: number): void {
    const { heap, state, leaderBytes, logger } = this.#parts;
    if (heap === undefined || nowMs < this.#nextMs) return;
    this.#nextMs = nowMs + nodeBounds.memoryPollMs;
    const used = heap.share;
    const share = used === undefined ? undefined : used + leaderBytes() / heap.limitBytes;
    // The state was just loaded and may already fill the memory. A garbage collection at startup delays no
    // requests.
    if (share === undefined && !this.#hasPolled) heap.collect();
    this.#hasPolled = true;
    const { spaceBytes, roughLeaseCount, roughResultBytes } = state.machine;
    const stateBytes = spaceBytes + roughLeaseCount * LEASE_BYTES + roughResultBytes;
    this.#peakBytes = Math.max(this.#peakBytes, stateBytes);
    if (share === undefined || share >= (this.#low ? AMPLE_SHARE : LOW_SHARE) === this.#low) {
      // While puts are rejected, little is allocated, so V8 would not collect deleted data on its own.
      if (this.#low && stateBytes < this.#peakBytes * (1 - SHRUNK_SHARE)) {
        this.#peakBytes = stateBytes;
        heap.collect();
      }
      return;
    }
    this.#low = !this.#low;
    if (this.warning === undefined) logger.info({ share }, "free memory is sufficient again");
    else
      logger.warn(
        { share },
        `${this.warning}: delete keys or revoke leases, or raise the limit before the node has to stop`,
      );
  }
}
