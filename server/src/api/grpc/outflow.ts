import type { UnsentBytes } from "../../operations/limits/unsent-bytes.ts";

/** The part of a stream that replies are written to. */
export interface ReplyStream<Reply> {
  write(reply: Reply, sent: () => void): unknown;
  /** Stops reading requests until `resume` is called. */
  pause(): void;
  resume(): void;
  /** Exempts the open stream from the stall timeout while `holdsLittle` returns true. */
  tolerateStall?(holdsLittle: () => boolean): void;
}

/** Memory that a reply needs until it is sent. */
export interface ReplyMemory {
  release(): void;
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
  #held: Set<ReplyMemory> | undefined;
  #unsentBytes = 0;
  #isBlocked = false;

  /** `drained` is called when the stream is no longer blocked. */
  constructor(stream: ReplyStream<Reply>, node: UnsentBytes, drained = (): void => {}) {
    this.#stream = stream;
    this.#node = node;
    this.#drained = drained;
    stream.tolerateStall?.(() => this.holdsLittle);
  }

  /** Whether the stream is below its limit, which can fall after its last reply was written. */
  get holdsLittle(): boolean {
    return !this.#isBlocked && this.#unsentBytes < (this.#node?.streamMax ?? 0);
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
  }

  /** Whether a reply of this size must share its events with other replies, instead of copying them. */
  mustShare(bytes: number): boolean {
    return this.#node !== undefined && bytes >= this.#node.sharedMin;
  }

  /** Writes a reply whose bytes were reserved. Releases `memory` when the reply is sent, or on `close`. */
  write(reply: Reply, bytes: number, memory?: ReplyMemory): void {
    if (memory !== undefined) this.#held = (this.#held ?? new Set()).add(memory);
    this.#stream.write(reply, () => {
      if (memory !== undefined && this.#held?.delete(memory)) memory.release();
      this.#sent(bytes);
    });
  }

  /** Reserves and writes a reply, and resolves once it is sent, or on `close`. */
  send(reply: Reply, bytes: number): Promise<void> {
    this.reserve(bytes);
    return new Promise((release) => this.write(reply, bytes, { release }));
  }

  /** Stops counting the stream's replies. Called when it has ended. */
  close(): void {
    for (const memory of this.#held ?? []) memory.release();
    this.#held = undefined;
    this.#node?.add(-this.#unsentBytes);
    this.#node = undefined;
  }

  #sent(bytes: number): void {
    this.#unsentBytes -= bytes;
    if (this.#node === undefined) return;
    this.#node.add(-bytes);
    if (!this.#isBlocked) return;
    // Resume at half the limit, so that a client as fast as the server is not paused at every reply.
    if (this.#unsentBytes > this.#node.streamMax / 2) return;
    this.#isBlocked = false;
    this.#stream.resume();
    this.#drained();
  }
}
