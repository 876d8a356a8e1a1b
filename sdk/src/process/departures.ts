import type { QuorateError } from "../errors/quorate-error.ts";
import { untilDeadline } from "./timeout.ts";

/**
 * Limits how long a client's handles (locks, registrations, messages …) wait for their release to be
 * confirmed. During an outage they share one timeout, because a program that shuts down releases them one by
 * one, and is killed if that takes too long.
 */
export class Departures {
  readonly #timeoutMs: number;
  readonly #isCutOff: () => boolean;
  /** When the first release began to wait in this outage. */
  #sinceMs: number | undefined;

  /** `isCutOff` returns whether the cluster is known to be unreachable. */
  constructor(timeoutMs: number, isCutOff: () => boolean) {
    this.#timeoutMs = timeoutMs;
    this.#isCutOff = isCutOff;
  }

  /**
   * Waits for a release. On timeout this rejects with `late`, and the release continues in the background.
   */
  wait(departure: Promise<void>, late: () => QuorateError): Promise<void> {
    const nowMs = performance.now();
    if (this.#sinceMs === undefined || !this.#isCutOff()) this.#sinceMs = nowMs;
    const leftMs = Math.max(1, this.#sinceMs + this.#timeoutMs - nowMs);
    const confirmed = departure.then(() => {
      this.#sinceMs = undefined;
    });
    return untilDeadline(confirmed, leftMs, late);
  }
}
