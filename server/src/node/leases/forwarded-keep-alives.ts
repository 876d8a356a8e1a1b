import { type Failure, noQuorum } from "../failure.ts";

/** Called once with the TTL of each requested lease in milliseconds, 0 for one that does not exist. */
export type Renewed = (ttlsMs: readonly number[] | Failure) => void;

/** Keepalives that were forwarded to the leader and not answered yet. */
export class ForwardedKeepAlives {
  readonly #waiting = new Map<number, { readonly done: Renewed; readonly startedAtMs: number }>();
  #nextContext: number;

  /**
   * Request IDs start at the random `firstContext`, so that responses meant for an earlier process match no
   * request.
   */
  constructor(firstContext: number) {
    this.#nextContext = firstContext;
  }

  begin(done: Renewed, nowMs: number): number {
    const context = this.#nextContext++;
    this.#waiting.set(context, { done, startedAtMs: nowMs });
    return context;
  }

  complete(context: number, outcome: readonly number[] | Failure): void {
    const waiting = this.#waiting.get(context);
    this.#waiting.delete(context);
    waiting?.done(outcome);
  }

  /** A keepalive without a response for `giveUpMs` fails; the client sends another. */
  expire(nowMs: number, giveUpMs: number): void {
    for (const [context, { startedAtMs }] of [...this.#waiting]) {
      if (nowMs - startedAtMs >= giveUpMs) this.complete(context, noQuorum);
    }
  }

  failAll(failure: Failure): void {
    for (const context of [...this.#waiting.keys()]) this.complete(context, failure);
  }
}
