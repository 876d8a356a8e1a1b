import type { Message } from "../raft/index.ts";
import { nodeBounds } from "./bounds.ts";

/** Milliseconds for which a follower counts as waiting for commits after it forwards a request. */
const WAITING_MS = 1_000;

/** A follower's delayed commit notice and the timer that will send it. */
interface Held {
  /** Undefined once it is superseded. The timer stays until it fires, for the next notice to reuse. */
  notice: Message | undefined;
  readonly timer: NodeJS.Timeout;
}

/**
 * Delays commit notices (empty AppendEntries that carry the commit index) while no client of the follower
 * waits for them, because the next entries carry the index anyway. This halves the messages for a client that
 * writes sequentially. A follower that has watches or forwards requests is notified immediately.
 *
 * Invariant: a notice is sent within `commitNoticeHeldMs`, unless a later AppendEntries to that follower
 * supersedes it. Raft sees only a delayed or lost message.
 */
export class CommitNotices {
  /** Followers whose last heartbeat response reported no watches. */
  readonly #unwatched = new Set<number>();
  /** When each follower last forwarded a request. */
  readonly #forwardedMs = new Map<number, number>();
  readonly #held = new Map<number, Held>();
  readonly #send: (to: number, notice: Message) => void;

  /** `send` is called to deliver a delayed notice. */
  constructor(send: (to: number, notice: Message) => void) {
    this.#send = send;
  }

  /** Called for each message that Raft sends. Returns true if the message is delayed. */
  holds(to: number, message: Message, nowMs: number): boolean {
    if (message.kind !== "appendEntries") return false;
    const held = this.#held.get(to);
    if (message.entries.length > 0 || this.#isWaiting(to, nowMs)) {
      if (held !== undefined) held.notice = undefined;
      return false;
    }
    if (held === undefined) {
      const timer = setTimeout(() => this.#release(to), nodeBounds.commitNoticeHeldMs);
      this.#held.set(to, { notice: message, timer });
    } else {
      if (held.notice === undefined) held.timer.refresh();
      held.notice = message;
    }
    return true;
  }

  /** Records a follower's heartbeat response. */
  recordHeartbeat(from: number, isUnwatched: boolean): void {
    if (isUnwatched) this.#unwatched.add(from);
    else this.#unwatched.delete(from);
  }

  /** Records that a follower forwarded a request, and so needs the commit index to respond. */
  recordRequest(from: number, nowMs: number): void {
    this.#forwardedMs.set(from, nowMs);
    this.#release(from);
  }

  /** Sends all delayed notices. */
  releaseAll(): void {
    for (const to of [...this.#held.keys()]) this.#release(to);
  }

  #release(to: number): void {
    const held = this.#held.get(to);
    this.#held.delete(to);
    clearTimeout(held?.timer);
    if (held?.notice !== undefined) this.#send(to, held.notice);
  }

  #isWaiting(follower: number, nowMs: number): boolean {
    const forwardedMs = this.#forwardedMs.get(follower) ?? Number.NEGATIVE_INFINITY;
    return nowMs - forwardedMs < WAITING_MS || !this.#unwatched.has(follower);
  }
}
