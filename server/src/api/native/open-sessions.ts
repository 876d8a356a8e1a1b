import { apiBounds } from "../bounds.ts";

/**
 * Tracks a node's session streams and their client addresses. A stopping node uses it to wait for its clients
 * to leave.
 */
export class OpenSessions {
  /** Client addresses, by session ID. */
  readonly #addresses = new Map<number, string>();
  readonly #onDismissal = new Set<() => void>();
  #isDismissed = false;
  #streams = 0;
  #whenNone: () => void = () => undefined;

  /** The number of streams. A client that is looking for a node with a leader may have several. */
  get count(): number {
    return this.#streams;
  }

  /** The number of sessions that this node serves. */
  get attached(): number {
    return this.#addresses.size;
  }

  opened(): void {
    this.#streams++;
  }

  closed(): void {
    this.#streams--;
    if (this.#streams === 0) this.#whenNone();
  }

  /** Records that the client at `address` attached its session to this node. */
  joined(session: number, address: string): void {
    this.#addresses.set(session, address);
  }

  /** Records a disconnect, unless the session has already reconnected from another address. */
  left(session: number, address: string): void {
    if (this.#addresses.get(session) === address) this.#addresses.delete(session);
  }

  /** Returns the host:port of a session's client, or "" if this node does not serve the session. */
  addressOf(session: number): string {
    return this.#addresses.get(session) ?? "";
  }

  /** Whether clients have been asked to disconnect. */
  get isDismissed(): boolean {
    return this.#isDismissed;
  }

  /**
   * Registers a listener that runs when clients are asked to disconnect. Returns a function that removes it.
   */
  onDismissal(listener: () => void): () => void {
    this.#onDismissal.add(listener);
    return () => this.#onDismissal.delete(listener);
  }

  /** Notifies clients that the node is stopping, and waits a limited time for them to disconnect. */
  dismiss(): Promise<void> {
    this.#isDismissed = true;
    for (const listener of this.#onDismissal) listener();
    const pacedMs = Math.min(this.#streams * apiBounds.sessionLeaveMs, apiBounds.sessionsLeaveMsMax);
    return this.gone(apiBounds.sessionsFollowMs + pacedMs);
  }

  /**
   * Resolves when all session streams have closed, or after `timeoutMs` milliseconds, since some clients may
   * never disconnect.
   */
  async gone(timeoutMs: number): Promise<void> {
    if (this.#streams === 0) return;
    await new Promise<void>((resolve) => {
      const timer = setTimeout(resolve, timeoutMs);
      this.#whenNone = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }
}
