import type { UnsentBytes } from "../../operations/limits/unsent-bytes.js";

/** The part of a stream that replies are written to. */
export interface ReplyStream<Reply> {
  write(reply: Reply, sent: () => void): unknown;
  /** Stops reading requests until `resume` is called. */
  pause(): void;
  resume(): void;
}

/** The timeout for a client that stops reading, and its callback. */
export interface StallTimeout {
  /** Milliseconds that a blocked client may go without reading anything. */
  readonly stalledMs: number;
  /** Called once when the timeout expires. */
  readonly stalled: () => void;
}

/**
 * Byte-based flow control for one stream's replies. While too many bytes are unsent, no more requests are
 * read, and `blocked` tells producers to stop generating replies.
 */
export class Outflow<Reply> {
  readonly #stream: ReplyStream<Reply>;
  readonly #drained: () => void;
  /** Undefined once the stream has ended. */
  #node: UnsentBytes | undefined;
  readonly #stallTimeout: StallTimeout | undefined;
  #unsentBytes = 0;
  #isBlocked = false;
  /** When the client last read something, or became blocked. */
  #progressMs = 0;
  #stallTimer: NodeJS.Timeout | undefined;

  /**
   * `drained` is called when the stream is no longer blocked. Without `stallTimeout`, a client may stay
   * blocked forever.
   */
  constructor(
    stream: ReplyStream<Reply>,
    node: UnsentBytes,
    drained: () => void,
    stallTimeout?: StallTimeout,
  ) {
    this.#stream = stream;
    this.#node = node;
    this.#drained = drained;
    this.#stallTimeout = stallTimeout;
  }

  /** Whether too many bytes are unsent for the client to be sent more. */
  get blocked(): boolean {
    return this.#isBlocked;
  }

  /** Counts the bytes of a reply before it is written: it takes memory as soon as it exists. */
  reserve(bytes: number): void {
    this.#unsentBytes += bytes;
    if (this.#node === undefined) return;
    this.#node.add(bytes);
    if (this.#isBlocked || this.#unsentBytes < this.#node.streamMax) return;
    this.#isBlocked = true;
    this.#stream.pause();
    this.#progressMs = performance.now();
    this.#awaitProgress();
  }

  /** Writes a reply whose bytes were reserved. */
  write(reply: Reply, bytes: number, sent?: () => void): void {
    this.#stream.write(reply, () => {
      sent?.();
      this.#sent(bytes);
    });
  }

  /** Cancels the stall timeout, and stops counting the stream's replies. Called when it has ended. */
  close(): void {
    clearTimeout(this.#stallTimer);
    this.#node?.add(-this.#unsentBytes);
    this.#node = undefined;
  }

  #sent(bytes: number): void {
    this.#unsentBytes -= bytes;
    if (this.#node === undefined) return;
    this.#node.add(-bytes);
    if (!this.#isBlocked) return;
    this.#progressMs = performance.now();
    // Resume at half the limit, so that a client as fast as the server is not paused at every reply.
    if (this.#unsentBytes > this.#node.streamMax / 2) return;
    this.#isBlocked = false;
    clearTimeout(this.#stallTimer);
    this.#stream.resume();
    this.#drained();
  }

  /**
   * Uses one timer while the stream is blocked. If it fires too early, because the client has read something
   * since, it is set again.
   */
  #awaitProgress(): void {
    const stallTimeout = this.#stallTimeout;
    if (stallTimeout === undefined) return;
    const leftMs = this.#progressMs + stallTimeout.stalledMs - performance.now();
    if (leftMs <= 0) {
      stallTimeout.stalled();
      return;
    }
    this.#stallTimer = setTimeout(() => this.#awaitProgress(), leftMs);
    this.#stallTimer.unref();
  }
}
