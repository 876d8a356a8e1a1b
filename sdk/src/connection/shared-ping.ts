import type { CallFailure } from "../errors/wire-error.js";
import { elapsedMs } from "../process/elapsed.js";
import { LightAbortController } from "../process/light-abort-controller.js";

/** The failure of a ping, if any. */
export type PingResult = CallFailure | undefined;

/** The pings that have had no response. */
interface Pending {
  readonly result: Promise<PingResult>;
  readonly resolve: (result: PingResult) => void;
  readonly stop: AbortController;
  sentAtMs: number;
  cancelTimer?: NodeJS.Timeout;
}

/**
 * A ping that all users of a connection share, so that a thousand waiting calls cost a node no more than one.
 * Behind a proxy, one stream can hang while the next works, so the ping is repeated, and any response counts.
 */
export class SharedPing {
  /** When a ping last overtook an earlier one. A proxy has then sent streams to a node that hangs. */
  overtakenAtMs = Number.NEGATIVE_INFINITY;
  readonly #send: (signal: AbortSignal) => Promise<PingResult>;
  #pending: Pending | undefined;

  constructor(send: (signal: AbortSignal) => Promise<PingResult>) {
    this.#send = send;
  }

  /** Sends a ping, unless one has been pending for less than `repeatMs`. */
  run(repeatMs: number): Promise<PingResult> {
    const isRepeat = this.#pending !== undefined;
    const pending = this.#pending ?? newPending();
    this.#pending = pending;
    if (elapsedMs(pending.sentAtMs) < repeatMs) return pending.result;
    pending.sentAtMs = performance.now();
    void this.#send(pending.stop.signal).then((failure) => {
      pending.resolve(failure);
      if (this.#pending !== pending) return;
      if (isRepeat && failure === undefined) this.overtakenAtMs = performance.now();
      this.cancel();
    });
    return pending.result;
  }

  /** Cancels the pending pings after `delayMs`, unless they are wanted again by then. */
  cancelAfter(delayMs: number, isWanted: () => boolean): void {
    const pending = this.#pending;
    if (pending === undefined) return;
    clearTimeout(pending.cancelTimer);
    pending.cancelTimer = setTimeout(() => {
      if (!isWanted()) this.cancel();
    }, delayMs);
  }

  cancel(): void {
    clearTimeout(this.#pending?.cancelTimer);
    this.#pending?.stop.abort();
    this.#pending = undefined;
  }
}

function newPending(): Pending {
  let resolve: Pending["resolve"] = () => undefined;
  const result = new Promise<PingResult>((settle) => {
    resolve = settle;
  });
  return { result, resolve, stop: new LightAbortController(), sentAtMs: Number.NEGATIVE_INFINITY };
}
