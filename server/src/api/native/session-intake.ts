import type { WriteBacklog } from "../../operations/origin.ts";
import { apiBounds } from "../bounds.ts";

/** The readable side of a stream. */
interface Pausable {
  pause(): void;
  resume(): void;
}

/**
 * Stops reading a session stream while too many of its writes wait to start, or while `pause` is in effect.
 * HTTP/2 flow control then holds further requests in the client.
 *
 * Invariant: a session does not expire because its backlog keeps the node from reading its keepalives.
 */
export class SessionIntake implements WriteBacklog, Pausable {
  readonly #stream: Pausable;
  readonly #renewSession: () => void;
  #queuedBytes = 0;
  /** Reading resumes when the backlog has shrunk to this; undefined if the backlog has not paused it. */
  #resumeBytes: number | undefined;
  #pauses = 0;
  #waitedMs = 0;

  constructor(stream: Pausable, renewSession: () => void) {
    this.#stream = stream;
    this.#renewSession = renewSession;
  }

  added(bytes: number, isNodeBusy: boolean): void {
    this.#queuedBytes += bytes;
    if (this.#resumeBytes !== undefined) return;
    if (!isNodeBusy && this.#queuedBytes < apiBounds.sessionQueuedBytesMax) return;
    this.#resumeBytes = this.#queuedBytes / 2;
    this.pause();
  }

  removed(bytes: number, waitedMs: number): void {
    this.#waitedMs = waitedMs;
    this.#queuedBytes -= bytes;
    if (this.#resumeBytes === undefined) return;
    this.#renewSession();
    if (this.#queuedBytes > this.#resumeBytes) return;
    this.#resumeBytes = undefined;
    this.resume();
  }

  /** Returns how long the latest write was queued, in milliseconds. A past backlog is reported only once. */
  reportQueuedMs(): number {
    const waitedMs = Math.floor(this.#waitedMs);
    if (this.#queuedBytes === 0) this.#waitedMs = 0;
    return waitedMs;
  }

  pause(): void {
    if (this.#pauses++ === 0) this.#stream.pause();
  }

  resume(): void {
    if (--this.#pauses === 0) this.#stream.resume();
  }
}
