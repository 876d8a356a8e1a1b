import type { RaftConfig } from "./config.ts";
import { Stall } from "./stall.ts";

/**
 * Longest pause before a failed snapshot is retried, in ticks (several seconds). A follower may lack disk
 * space for days, and both nodes log every attempt.
 */
const SNAPSHOT_PAUSE_TICKS_MAX = 255;

type ProgressConfig = Pick<RaftConfig, "inflightMessagesMax" | "inflightBytesMax" | "electionTicks">;

/**
 * What a leader knows about one follower. `probe`: one message at a time until the match is found.
 * `replicate`: entries are pipelined within a bounded window. `snapshot`: nothing is sent until the snapshot
 * has been transferred.
 */
export class Progress {
  state: "probe" | "replicate" | "snapshot" = "probe";
  /**
   * Only voters count towards a quorum. A `leaving` member was removed, and is sent entries until it learns
   * of that.
   */
  standing: "voter" | "learner" | "leaving" = "learner";
  /** In `leaving`: the index of the configuration entry that removed the member. */
  removalIndex = 0;
  /**
   * In `leaving`: a periodic check found the removal committed. The next one, an election timeout later,
   * stops tracking the member.
   */
  waited = false;
  /** The highest index known to be durable on the follower. */
  matchIndex = 0;
  /** The next index to send. */
  nextIndex: number;
  /** The leader's tick when the follower was last heard from. */
  lastContactTick = Number.NEGATIVE_INFINITY;
  /** The `tick` of the follower's last heartbeat response, to be echoed to it; 0 for none. */
  tickToEcho = 0;
  /** The newest read round the follower confirmed. */
  readRound = 0;
  /** Whether a periodic heartbeat was due since resume() last returned true. */
  mayResume = false;
  /** Whether entries fail to reach the follower although heartbeats do. */
  readonly stall: Stall;
  /** In `probe`: whether a probe is in flight. */
  #probeSent = false;
  /** In `probe`, after a failed snapshot: the leader's tick before which no other is attempted. */
  #snapshotAtTick = 0;
  /** Ticks to pause when the next snapshot fails. */
  #snapshotPauseTicks = 0;
  /** In `replicate`: the last index of each in-flight message, in order. */
  #inflight: { readonly lastIndex: number; readonly bytes: number }[] = [];
  #inflightBytes = 0;
  readonly #inflightMax: number;
  readonly #inflightBytesMax: number;

  constructor(nextIndex: number, { inflightMessagesMax, inflightBytesMax, electionTicks }: ProgressConfig) {
    this.nextIndex = nextIndex;
    this.#inflightMax = inflightMessagesMax;
    this.stall = new Stall(electionTicks);
    this.#inflightBytesMax = inflightBytesMax;
  }

  /** Whether nothing may be sent now. */
  get paused(): boolean {
    if (this.state === "probe") return this.#probeSent;
    return this.state === "snapshot" || this.#windowFull;
  }

  /** In `probe`: whether a probe is in flight. */
  get awaitsProbe(): boolean {
    return this.state === "probe" && this.#probeSent;
  }

  get #windowFull(): boolean {
    return this.#inflight.length >= this.#inflightMax || this.#inflightBytes >= this.#inflightBytesMax;
  }

  #clearWindow(): void {
    this.#inflight = [];
    this.#inflightBytes = 0;
  }

  becomeProbe(): void {
    this.state = "probe";
    this.#probeSent = false;
    this.#clearWindow();
    this.nextIndex = this.matchIndex + 1;
  }

  /**
   * Records a failed snapshot transfer. It is retried with backoff, on a heartbeat response rather than on
   * the next proposal.
   */
  snapshotFailed(): void {
    this.stall.failed();
    this.becomeProbe();
    this.#probeSent = true;
    this.#snapshotAtTick = this.lastContactTick + this.#snapshotPauseTicks;
    this.#snapshotPauseTicks = Math.min(2 * this.#snapshotPauseTicks + 1, SNAPSHOT_PAUSE_TICKS_MAX);
  }

  /** Marks the member as removed by the configuration entry at `removalIndex`. */
  leave(removalIndex: number): void {
    this.standing = "leaving";
    this.removalIndex = removalIndex;
  }

  becomeReplicate(): void {
    this.state = "replicate";
    this.#clearWindow();
    this.nextIndex = this.matchIndex + 1;
  }

  becomeSnapshot(): void {
    this.state = "snapshot";
    this.#clearWindow();
  }

  /**
   * Records that an AppendEntries ending at `lastIndex` was sent. `bytes` is undefined if it had no entries.
   */
  sent(lastIndex: number, bytes: number | undefined): void {
    if (this.state === "probe") {
      this.#probeSent = true;
    } else if (bytes !== undefined) {
      this.nextIndex = lastIndex + 1;
      this.#inflight.push({ lastIndex, bytes });
      this.#inflightBytes += bytes;
    }
  }

  /**
   * Records that the follower acknowledged all entries up to `index`. Returns whether `matchIndex` advanced.
   */
  accepted(index: number): boolean {
    let acked = 0;
    for (const sent of this.#inflight) {
      if (sent.lastIndex > index) break;
      this.#inflightBytes -= sent.bytes;
      acked++;
    }
    if (acked > 0) this.#inflight.splice(0, acked);
    this.#probeSent = false;
    this.#snapshotAtTick = 0;
    this.#snapshotPauseTicks = 0;
    this.nextIndex = Math.max(this.nextIndex, index + 1);
    if (index <= this.matchIndex) return false;
    this.matchIndex = index;
    this.stall.progressed();
    return true;
  }

  /**
   * Handles the rejection of an AppendEntries whose previous index was `rejectedIndex`. Returns false if the
   * rejection is stale; nothing is sent then, and replication resumes with the next heartbeat response.
   *
   * A rejection at or below `matchIndex` proves nothing, because it may be delayed or duplicated. A follower
   * that has really lost those entries detects that itself (`rollback.ts`).
   */
  rejected(rejectedIndex: number, nextIndex: number): boolean {
    if (this.state === "replicate") {
      if (rejectedIndex <= this.matchIndex) return false;
      this.becomeProbe();
      return true;
    }
    if (this.nextIndex - 1 !== rejectedIndex || rejectedIndex <= this.matchIndex) return false;
    this.nextIndex = Math.max(this.matchIndex + 1, Math.min(rejectedIndex, nextIndex));
    this.#probeSent = false;
    return true;
  }

  /**
   * Called for each heartbeat response. Returns whether to resend a message that may have been lost. This is
   * true at most once per periodic heartbeat, because reads trigger many extra heartbeats and resending on
   * each would duplicate messages that are merely slow.
   */
  resume(): boolean {
    if (!this.mayResume || this.lastContactTick < this.#snapshotAtTick) return false;
    this.mayResume = false;
    this.#probeSent = false;
    return true;
  }
}
