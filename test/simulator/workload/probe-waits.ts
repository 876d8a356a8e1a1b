import { QuorateError, type QuorateErrorCode } from "#sdk";
import type { WaitTerms } from "../observation.ts";
import { currentProcess } from "../world/world.ts";
import type { Recorder } from "./recorder.ts";

/** Milliseconds between two checks whether the client must stop. */
const POLL_INTERVAL_MS = 250;
/** The errors that are the correct response in runs with small limits or authentication. */
const rejections: ReadonlySet<string> = new Set<QuorateErrorCode>([
  "COMPACTED",
  "QUOTA_EXCEEDED",
  "SPACE_EXCEEDED",
  "PERMISSION_DENIED",
  "UNAUTHENTICATED",
]);

/**
 * Reports each time that a client waits for something that the cluster owes it. An error does not end a wait,
 * unless it is one of the `rejections`.
 */
export class ProbeWaits {
  readonly #recorder: Recorder;
  readonly #terms: Partial<WaitTerms>;
  readonly #stop = new AbortController();
  readonly #sleepers = new Set<() => void>();

  /** `terms` apply to all waits. The client stops once `mustStop` has returned true. */
  constructor(recorder: Recorder, mustStop: () => boolean, terms: Partial<WaitTerms> = {}) {
    this.#recorder = recorder;
    this.#terms = terms;
    const timer = setInterval(() => {
      if (!mustStop()) return;
      clearInterval(timer);
      this.#stop.abort();
      for (const wake of this.#sleepers) wake();
    }, POLL_INTERVAL_MS);
  }

  get stopped(): AbortSignal {
    return this.#stop.signal;
  }

  /** Sleeps for `meanMs` on average, or until the client stops. */
  think(meanMs: number): Promise<void> {
    if (this.stopped.aborted) return Promise.resolve();
    return new Promise((resolve) => {
      const wake = (): void => {
        clearTimeout(timer);
        this.#sleepers.delete(wake);
        resolve();
      };
      const timer = setTimeout(wake, Math.min(currentProcess().random.exponential(meanMs), 3 * meanMs));
      this.#sleepers.add(wake);
    });
  }

  async repeat(thinkMs: number, work: () => Promise<unknown>): Promise<void> {
    while (!this.stopped.aborted) {
      await work();
      await this.think(thinkMs);
    }
  }

  /** Resolves when one of the signals is aborted, or the client stops. */
  until(...signals: AbortSignal[]): Promise<void> {
    return new Promise((resolve) => {
      const wake = (): void => {
        this.#sleepers.delete(wake);
        resolve();
      };
      this.#sleepers.add(wake);
      for (const signal of signals) signal.addEventListener("abort", wake);
      if ([this.stopped, ...signals].some(({ aborted }) => aborted)) wake();
    });
  }

  /** Reports a wait for something that is due now. Returns a function that ends the wait. */
  due(what: string, terms: Partial<WaitTerms> = {}): () => void {
    const recorder = this.#recorder;
    const wait = recorder.nextAttempt();
    recorder.tell({ kind: "waitBegan", wait, what, sinceMs: recorder.trueMs, ...this.#terms, ...terms });
    return () => recorder.tell({ kind: "waitEnded", wait });
  }

  /** Reports a failed call. */
  readonly failed = (error: unknown): undefined => void this.#recorder.failed("probe", error);

  /** Reports the dials of a client that has a process of its own, and is about to be closed. */
  reportDials(): void {
    const dials = currentProcess().footprint?.dials.splice(0);
    if (dials !== undefined) this.#recorder.tell({ kind: "dialled", dials, plan: this.#terms.plan });
  }

  /** A `connect` that fails closes its client, so later dials are another client's. */
  readonly connectFailed = (error: unknown): never => {
    this.reportDials();
    throw error;
  };

  /** Repeats a call until a node serves it. Resolves with undefined if it is rejected or the client stops. */
  async retried<Result>(call: () => Promise<Result>): Promise<Result | undefined> {
    while (!this.stopped.aborted) {
      try {
        return await call();
      } catch (error) {
        this.failed(error);
        if (error instanceof QuorateError && rejections.has(error.code)) break;
        await this.think(10);
      }
    }
    return undefined;
  }

  /** Like `retried`, for a call whose response is due at once. */
  served<Result>(
    what: string,
    call: () => Promise<Result>,
    terms?: Partial<WaitTerms>,
  ): Promise<Result | undefined> {
    const end = this.due(what, terms);
    return this.retried(call).finally(end);
  }
}
