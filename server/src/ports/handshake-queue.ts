import type { Socket } from "node:net";
import { portBounds } from "./bounds.ts";

/**
 * Decides when the TLS handshakes of clients begin. They run on the event loop, so a fleet that reconnects
 * would otherwise keep the node from serving its peers and its connected clients.
 *
 * Invariant: responses to ClientHellos use a budget of time, which refills in full while the event loop is
 * idle, and at `handshakeBusyShare` otherwise. A caller queues only once it has sent something, and holds
 * nothing once its handshake has begun, so a slow or silent one delays nobody. One that has left is skipped.
 */
export class HandshakeQueue {
  /** All callers whose handshakes have not begun. */
  readonly #callers = new Set<Socket>();
  /** The functions that begin the queued handshakes, in order of arrival. */
  readonly #queue = new Map<Socket, () => void>();
  #budgetMs: number = portBounds.handshakeBurstMs;
  #refilledAt = performance.eventLoopUtilization();
  #isScheduled = false;
  /**
   * Set once the queue is longer than its callers wait, until it is empty. The oldest callers are then about
   * to leave, and serving them first would complete no handshake.
   */
  #servesNewest = false;

  /** Calls `begin` when the caller is next, with its bytes unread. `ConnectionBounds` limits the callers. */
  add(socket: Socket, begin: () => void): void {
    if (socket.destroyed) return;
    const drop = (): void => {
      const [oldest] = this.#queue.keys();
      if (socket === oldest) this.#servesNewest = true;
      socket.destroy();
    };
    const silent = setTimeout(drop, portBounds.tlsHandshakeMs);
    let hello = Buffer.alloc(0);
    const forget = (): void => {
      clearTimeout(silent);
      this.#callers.delete(socket);
      this.#queue.delete(socket);
      if (this.#queue.size === 0) this.#servesNewest = false;
    };
    const pass = (): void => {
      forget();
      if (socket.destroyed) return;
      socket.pause().off("data", read).off("end", drop).off("close", forget);
      socket.unshift(hello);
      begin();
      socket.off("error", drop);
    };
    const enqueue = (): void => {
      if (socket.destroyed) return;
      clearTimeout(silent);
      this.#queue.set(socket, pass);
      this.#schedule();
    };
    // Only a socket that is read reports that its caller has left, one iteration after its last bytes.
    const read = (bytes: Buffer): void => {
      if (hello.length === 0) setImmediate(enqueue);
      hello = Buffer.concat([hello, bytes]);
      if (hello.length > portBounds.handshakeQueuedBytesMax) drop();
    };
    this.#callers.add(socket);
    socket.on("data", read).on("end", drop).on("error", drop).on("close", forget);
  }

  /** Closes the connections whose handshakes have not begun. */
  close(): void {
    for (const socket of this.#callers) socket.destroy();
  }

  #schedule(): void {
    if (this.#isScheduled || this.#queue.size === 0) return;
    this.#isScheduled = true;
    this.#refill();
    const afterPoll = (): void => void setImmediate(() => void this.#beginHandshakes());
    if (this.#budgetMs > 0) afterPoll();
    else setTimeout(afterPoll, Math.ceil(-this.#budgetMs));
  }

  async #beginHandshakes(): Promise<void> {
    this.#refill();
    for (const pass of this.#servesNewest ? [...this.#queue.values()].reverse() : this.#queue.values()) {
      if (this.#budgetMs <= 0) break;
      const beganMs = performance.now();
      pass();
      // A TLS socket processes the bytes that preceded it in the next tick.
      await new Promise((resolve) => process.nextTick(resolve));
      this.#budgetMs -= Math.min(performance.now() - beganMs, portBounds.handshakeChargedMsMax);
    }
    this.#isScheduled = false;
    this.#schedule();
  }

  #refill(): void {
    const now = performance.eventLoopUtilization();
    const { idle, active } = performance.eventLoopUtilization(now, this.#refilledAt);
    this.#refilledAt = now;
    const earnedMs = idle + active * portBounds.handshakeBusyShare;
    this.#budgetMs = Math.min(this.#budgetMs + earnedMs, portBounds.handshakeBurstMs);
  }
}
