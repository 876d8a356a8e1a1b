import { bounds } from "../bounds.js";
import type { Message } from "../raft/index.js";

/** Milliseconds after it passed a request on in which a follower counts as waiting for commits. */
const WAITING_MS = 1_000;

/** A notice that is held, and the timer that sends it. */
interface Held {
  readonly notice: Message;
  readonly timer: NodeJS.Timeout;
}

/**
 * Holds back an AppendEntries without entries, which tells a follower the commit index, while nobody waits
 * for it there: the next entries tell it anyway. That saves half of the messages of a client that writes one
 * key after the other. A follower that has watches, or passes requests on, is told at once.
 *
 * Invariant: a notice is sent within `commitNoticeHeldMs`, unless a later AppendEntries to that follower is.
 * To Raft that is a delay or a loss.
 */
export class CommitNotices {
  /** Followers that last said that they have no watches. */
  readonly #unwatched = new Set<number>();
  /** When each follower last passed a request on. */
  readonly #askedMs = new Map<number, number>();
  readonly #held = new Map<number, Held>();
  readonly #send: (to: number, notice: Message) => void;

  /** `send` sends a notice that was held. */
  constructor(send: (to: number, notice: Message) => void) {
    this.#send = send;
  }

  /** Is told of each message that Raft sends. Returns true if it keeps the message. */
  holds(to: number, message: Message, nowMs: number): boolean {
    if (message.kind !== "appendEntries") return false;
    const isWaiting = nowMs - (this.#askedMs.get(to) ?? Number.NEGATIVE_INFINITY) < WAITING_MS;
    if (message.entries.length > 0 || isWaiting || !this.#unwatched.has(to)) {
      this.#take(to);
      return false;
    }
    const timer = this.#held.get(to)?.timer ?? setTimeout(() => this.#release(to), bounds.commitNoticeHeldMs);
    this.#held.set(to, { notice: message, timer });
    return true;
  }

  /** A follower has answered a heartbeat. */
  heard(from: number, isUnwatched: boolean): void {
    if (isUnwatched) this.#unwatched.add(from);
    else this.#unwatched.delete(from);
  }

  /** A follower has passed a request on, and needs the commit index to answer it. */
  asked(from: number, nowMs: number): void {
    this.#askedMs.set(from, nowMs);
    this.#release(from);
  }

  /** Sends what is held. */
  releaseAll(): void {
    for (const to of [...this.#held.keys()]) this.#release(to);
  }

  #release(to: number): void {
    const notice = this.#take(to);
    if (notice !== undefined) this.#send(to, notice);
  }

  #take(to: number): Message | undefined {
    const held = this.#held.get(to);
    if (held === undefined) return undefined;
    this.#held.delete(to);
    clearTimeout(held.timer);
    return held.notice;
  }
}
