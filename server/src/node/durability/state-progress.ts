import type { Logger } from "pino";
import type { RaftStatus } from "../../raft/index.ts";
import { nodeBounds } from "../bounds.ts";
import { IndexTimes } from "./index-times.ts";

/**
 * Election timeouts after which an unapplied committed entry counts as a stall: one less than the request
 * timeout.
 */
const STALL_TIMEOUTS = 3;

/** Dependencies of {@link StateProgress}. */
export interface StateProgressParts {
  readonly raft: { status(): Pick<RaftStatus, "commitIndex" | "appliedIndex"> };
  readonly state: { readonly flusher: { readonly isBehind: boolean; readonly durableIndex: number } };
  readonly logger: Pick<Logger, "warn">;
  readonly tickMs: number;
  readonly electionTimeoutMs: number;
}

/**
 * Measures how long committed entries wait to be applied, and applied ones to become durable in the state.
 * Counting entries would not show a stall, because a leader that is behind accepts no further ones.
 */
export class StateProgress {
  /** The age of the oldest committed entry that is not applied, in milliseconds; 0 if there is none. */
  applyPendingMs = 0;
  /** Milliseconds for which a checkpoint has been needed and none has completed. */
  checkpointPendingMs = 0;
  readonly #parts: StateProgressParts;
  readonly #committed = new IndexTimes();
  /** This clock advances only on ticks, so that a process pause does not count as a stall. */
  #clockMs = 0;
  #durableIndex = 0;
  #appliedIndex = 0;
  /** For how long the storage has kept the next entry from being applied. */
  #blockedMs = 0;
  #nextWarningMs = 0;

  constructor(parts: StateProgressParts) {
    this.#parts = parts;
  }

  /** Whether requests that need the current state are about to time out. */
  get isStalled(): boolean {
    return (
      this.applyPendingMs >=
      Math.max(nodeBounds.applyStallMsMin, STALL_TIMEOUTS * this.#parts.electionTimeoutMs)
    );
  }

  /**
   * Whether the stall is caused by this node's storage, rather than by a large entry or a shrinking backlog.
   */
  get isWriterStalled(): boolean {
    return this.isStalled && this.#blockedMs >= this.#parts.electionTimeoutMs;
  }

  /** Updates the measurements. Must be called on every tick, even while an entry is partly applied. */
  measure(): void {
    const { raft, state, logger, tickMs } = this.#parts;
    const { commitIndex, appliedIndex } = raft.status();
    const { durableIndex, isBehind } = state.flusher;
    this.#blockedMs = isBehind && appliedIndex === this.#appliedIndex ? this.#blockedMs + tickMs : 0;
    this.#appliedIndex = appliedIndex;
    this.#clockMs += tickMs;
    this.#committed.record(commitIndex, this.#clockMs);
    this.applyPendingMs = this.#clockMs - (this.#committed.passedMs(appliedIndex) ?? this.#clockMs);
    const isWaiting = durableIndex < appliedIndex && durableIndex === this.#durableIndex;
    this.#durableIndex = durableIndex;
    this.checkpointPendingMs = isWaiting ? this.checkpointPendingMs + tickMs : 0;
    if (this.checkpointPendingMs < nodeBounds.checkpointWarningMs || this.#clockMs < this.#nextWarningMs)
      return;
    this.#nextWarningMs = this.#clockMs + nodeBounds.checkpointWarningMs;
    logger.warn(
      { pendingMs: this.checkpointPendingMs },
      "no checkpoint of state.db completes, so its write-ahead log and the Raft log keep growing: look for another process that reads the file, a long snapshot copy, or a stalled disk",
    );
  }
}
