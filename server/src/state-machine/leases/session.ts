import type { Digest } from "../hash.ts";
import { SESSION_RESULTS_MAX } from "../limits.ts";
import { isWithdrawn } from "../mutation-withdrawal.ts";
import type { Result } from "../results/result.ts";
import { resultBytes } from "../results/result-bytes.ts";
import type { SessionImage } from "../state-image.ts";

/** A retained result, with what it added to the hash and the size, so that forgetting it need not read it. */
export interface KeptResult {
  readonly result: Result;
  readonly bytes: number;
  readonly hashA: number;
  readonly hashB: number;
}

/** A session's deduplication state: the results of the mutations that its client may still retry or query. */
export class Session {
  /** Results of mutations by sequence; all at or above `lowestPending`. */
  readonly results = new Map<number, KeptResult>();
  #lowestPending = 1;
  #highestExecuted = 0;
  // Invariant: the sum of resultBytes over the results kept.
  #resultBytes = 0;
  /** The sequence numbers of the results that were kept since the last delta. */
  #added: number[] | undefined;

  /** The lowest sequence number whose result is retained. Never decreases. */
  get lowestPending(): number {
    return this.#lowestPending;
  }

  /**
   * The highest sequence that was executed. It is derived from the kept results, so members agree on it only
   * if it is at least `lowestPending`.
   */
  get highestExecuted(): number {
    return this.#highestExecuted;
  }

  /** Bytes of the results kept. */
  get resultBytes(): number {
    return this.#resultBytes;
  }

  /**
   * Describes the limit on stored results that the session has reached, or returns undefined if there is
   * none. A `resultBytesMax` of 0 means no byte limit.
   */
  fullness(resultBytesMax: number): string | undefined {
    if (this.results.size >= SESSION_RESULTS_MAX) return `${SESSION_RESULTS_MAX} results`;
    if (resultBytesMax !== 0 && this.#resultBytes >= resultBytesMax)
      return `${resultBytesMax} bytes of results`;
    return undefined;
  }

  /** Stores the result of the mutation with this sequence number. */
  keep(sequence: number, result: Result, digest: Pick<Digest, "a" | "b">): void {
    const bytes = resultBytes(result);
    this.results.set(sequence, { result, bytes, hashA: digest.a, hashB: digest.b });
    this.#added ??= [];
    this.#added.push(sequence);
    if (sequence > this.#highestExecuted && !isWithdrawn(result)) this.#highestExecuted = sequence;
    this.#resultBytes += bytes;
  }

  /**
   * Advances the lowest pending sequence number and drops the results below it, calling `forget` for each.
   * The cost is linear in the distance advanced or the number of stored results, whichever is smaller.
   */
  acknowledge(lowestPending: number, forget: (kept: KeptResult) => void): void {
    const from = this.#lowestPending;
    if (lowestPending <= from) return;
    this.#lowestPending = lowestPending;
    const results = this.results;
    if (lowestPending - from <= results.size) {
      for (let sequence = from; sequence < lowestPending; sequence += 1) {
        const result = results.get(sequence);
        if (result === undefined) continue;
        this.#forget(sequence, result, forget);
      }
      return;
    }
    for (const [sequence, result] of results) {
      if (sequence >= lowestPending) continue;
      this.#forget(sequence, result, forget);
    }
  }

  /** Completes the restore of a saved session, whose results have been kept again. */
  restored(lowestPending: number): void {
    this.#lowestPending = lowestPending;
    this.#added = undefined;
  }

  /**
   * Returns the session for a delta. Each result is in one delta at most, so a flush does not get slower when
   * a client leaves many results unacknowledged.
   */
  takeDelta(): SessionImage {
    const results: (readonly [number, Result])[] = [];
    for (const sequence of this.#added ?? []) {
      const result = this.results.get(sequence)?.result;
      if (result !== undefined) results.push([sequence, result]);
    }
    this.#added = undefined;
    const olderResults = this.results.size - results.length;
    return { lowestPending: this.#lowestPending, results, ...(olderResults > 0 && { olderResults }) };
  }

  #forget(sequence: number, kept: KeptResult, forget: (kept: KeptResult) => void): void {
    forget(kept);
    this.results.delete(sequence);
    this.#resultBytes -= kept.bytes;
  }
}
