import { setTimeout as sleep } from "node:timers/promises";
import { span } from "#common/format";
import type { Quorate } from "#sdk";
import { machineTimeMs } from "./guardian-message.ts";

/** Keepalives sent within one silence limit, so that a lost one does not stop the command. */
const KEEPALIVES = 6;

/** The client whose session holds the ownership. */
export type SessionOwner = Pick<Quorate, "sessionId" | "keepLeaseAlive">;

/**
 * Renews a client's session, and tracks when the work under it must be stopped: `silenceMs` after the last
 * acknowledged renewal was sent. The session cannot expire until a TTL after that renewal.
 */
export class EarlyStop {
  /** The reason with which `signal` is aborted. */
  readonly reason: Error;
  /** Resolves after the first renewal, before which the deadline is not known to be safe, or at the end. */
  readonly confirmed: Promise<void>;
  /** A time of {@link machineTimeMs}. */
  deadlineMs = 0;
  onPostponed: (() => void) | undefined;
  readonly #overdue = new AbortController();
  readonly #ended = new AbortController();
  readonly #silenceMs: number;
  #timer: NodeJS.Timeout | undefined;

  constructor(client: SessionOwner, silenceMs: number) {
    this.reason = new Error(`the session was not renewed for ${span(silenceMs)}`);
    this.#silenceMs = silenceMs;
    this.#postpone(machineTimeMs());
    this.confirmed = new Promise((confirm) => void this.#keepRenewing(client, confirm).finally(confirm));
  }

  /** Aborted at the deadline. */
  get signal(): AbortSignal {
    return this.#overdue.signal;
  }

  /** Stops renewing. */
  end(): void {
    clearTimeout(this.#timer);
    this.#ended.abort();
  }

  async #keepRenewing(client: SessionOwner, onRenewed: () => void): Promise<void> {
    // A later session of the client does not hold the ownership.
    const { sessionId } = client;
    const { signal } = this.#ended;
    do {
      const sentMs = machineTimeMs();
      const renewal = client.keepLeaseAlive(sessionId, { signal, timeoutMs: Math.ceil(this.#silenceMs) });
      if ((await renewal.then(Boolean, () => false)) && !signal.aborted) {
        this.#postpone(sentMs);
        onRenewed();
      }
    } while (await sleep(this.#silenceMs / KEEPALIVES, true, { signal }).catch(() => false));
  }

  #postpone(renewedMs: number): void {
    this.deadlineMs = renewedMs + this.#silenceMs;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(
      () => {
        this.end();
        this.#overdue.abort(this.reason);
      },
      Math.max(0, this.deadlineMs - machineTimeMs()),
    );
    this.onPostponed?.();
  }
}
