import { bounds } from "../bounds.ts";
import { Deadline } from "../process/deadline.ts";

/** The session methods used while closing a session. */
export interface ClosingSession {
  /** Whether an operation is still pending. */
  readonly isBusy: () => boolean;
  readonly isOver: () => boolean;
  /** Sends the close request, if there is a stream. */
  readonly sendClose: () => void;
  /** Fails all pending operations. Returns whether the session has a stream. */
  readonly dropBacklog: () => boolean;
}

/**
 * Closes a session at its client's request: waits for outstanding operations, then for the server to end the
 * session, so that its keys and locks are free at once. Both waits share one time limit; after that the
 * session ends by its TTL. If the operations use up that limit they fail, and the close is still sent.
 */
export class SessionCloser {
  readonly #session: ClosingSession;
  #onDrained: (() => void) | undefined;
  #onFinished: (() => void) | undefined;

  constructor(session: ClosingSession) {
    this.#session = session;
  }

  async close(): Promise<void> {
    const { isBusy, isOver, dropBacklog } = this.#session;
    const giveUp = (): void => {
      this.drained();
      this.finished();
    };
    let deadline = new Deadline(bounds.closeTimeoutMs, giveUp);
    await new Promise<void>((resolve) => {
      if (isBusy()) this.#onDrained = resolve;
      else resolve();
    });
    if (deadline.passed && !isOver() && dropBacklog())
      deadline = new Deadline(bounds.closeTimeoutMs / 2, giveUp);
    if (!isOver() && !deadline.passed) {
      await new Promise<void>((resolve) => {
        this.#onFinished = resolve;
        this.#session.sendClose();
      });
    }
    deadline.cancel();
  }

  /** Whether the close request is due or has been sent. */
  get isRequested(): boolean {
    return this.#onFinished !== undefined;
  }

  /** Resends the close request on a new stream, since it may have been lost with the previous one. */
  resend(): void {
    if (this.isRequested) this.#session.sendClose();
  }

  /** Called when the last pending operation has completed. */
  drained(): void {
    this.#onDrained?.();
  }

  /** Called when the session has ended, or the close can no longer be confirmed. */
  finished(): void {
    this.#onFinished?.();
  }
}
