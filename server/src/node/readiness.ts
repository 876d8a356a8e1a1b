import type { RaftStatus } from "../raft/index.ts";
import { nodeBounds } from "./bounds.ts";
import type { Part } from "./part.ts";
import type { ReadCallback } from "./requests/reads.ts";

/** Whether a node can serve, with a human-readable reason if it cannot. */
export interface ReadinessState {
  readonly ready: boolean;
  readonly reason: string;
}

/** The dependencies of `Readiness`. */
export interface ReadinessParts {
  readonly status: () => Pick<RaftStatus, "leader" | "unheard" | "stalled" | "commitIndex" | "appliedIndex">;
  /** Calls `done` once this node has applied every write acknowledged before the call. */
  readonly read: (done: ReadCallback) => void;
  /** Gap between two ticks, in milliseconds, that counts as a stall: the others may be far ahead by then. */
  readonly stallMs: number;
  /** Whether the state with which the node starts is from before its own membership, or empty. */
  readonly isJoining: boolean;
}

/**
 * Tracks whether this node has caught up with the leader. The local commit index is not enough, because it
 * never exceeds the local log, which may be far behind. So after each leader change, the node requests a read
 * index, as a linearizable read does, until a request succeeds. Otherwise a rolling restart that relies on
 * readiness could stop the next node before a majority has caught up.
 */
export class Readiness implements Part {
  readonly #parts: ReadinessParts;
  #caughtUp = false;
  #isJoining: boolean;
  readonly #waiters: (() => void)[] = [];
  /** Identifies the unanswered request; responses to requests from before a change of leader are ignored. */
  #pending: object | undefined;
  #tickedAtMs = 0;

  constructor(parts: ReadinessParts) {
    this.#parts = parts;
    this.#isJoining = parts.isJoining;
  }

  /** Whether a read has succeeded since the last change of leader, loss of contact or stall. */
  get isCaughtUp(): boolean {
    return this.#caughtUp;
  }

  /** Whether this node is a new member that has never caught up, so that its state says nothing. */
  get isJoining(): boolean {
    return this.#isJoining;
  }

  /** Calls `waiter` once, when the next read succeeds. */
  afterNextRead(waiter: () => void): void {
    this.#waiters.push(waiter);
  }

  /** Called when the leader or term changes, or the leader is lost. */
  leaderChanged(): void {
    this.leaderUnreachable();
    this.#requestReadIndex();
  }

  /**
   * Defers the retry to the next tick, because a request sent while the leader is unreachable would also be
   * lost.
   */
  leaderUnreachable(): void {
    this.#caughtUp = false;
    this.#pending = undefined;
  }

  /**
   * Requests a read index unless a request is pending. After a stall, the node counts as behind and sends a
   * new one.
   */
  tick(nowMs: number): void {
    const stalled = nowMs - this.#tickedAtMs > this.#parts.stallMs;
    this.#tickedAtMs = nowMs;
    if (stalled) this.leaderChanged();
    else this.#requestReadIndex();
  }

  /** Requests a read index if there is a leader and it is still needed. */
  #requestReadIndex(): void {
    const isNeeded = !this.#caughtUp || this.#waiters.length > 0;
    if (!isNeeded || this.#pending !== undefined || this.#parts.status().leader === 0) return;
    const request = {};
    this.#pending = request;
    this.#parts.read((failure) => {
      if (this.#pending !== request) return;
      this.#pending = undefined;
      this.#caughtUp = failure === undefined;
      if (!this.#caughtUp) return;
      this.#isJoining = false;
      for (const waiter of this.#waiters.splice(0)) waiter();
    });
  }

  get state(): ReadinessState {
    const { leader, unheard, stalled, commitIndex, appliedIndex } = this.#parts.status();
    if (leader === 0) return { ready: false, reason: "no leader" };
    if (unheard) return { ready: false, reason: "this node's messages do not reach the leader" };
    if (stalled) return { ready: false, reason: "the leader's log entries do not reach this node" };
    if (commitIndex > appliedIndex + nodeBounds.readyEntriesMax) {
      return { ready: false, reason: `applying entry ${appliedIndex} of ${commitIndex}` };
    }
    if (!this.#caughtUp) return { ready: false, reason: "catching up with the leader" };
    return { ready: true, reason: "ok" };
  }
}
