import { Closed, Fenced, OwnershipLost } from "../../errors/quorate-error.ts";
import { isJoint, keysOf } from "../../kv/joint-fence.ts";
import type { JointOwnership, Ownership } from "../../kv/options.ts";
import { onceAborted } from "../../process/abort-listeners.ts";
import { Deadline } from "../../process/deadline.ts";
import { lazyAbortController } from "../../process/lazy-abort-controller.ts";
import { enclosingMarkers, Frame } from "../../process/work-context.ts";
import { isCancellation, isCausedByAbort } from "./cancellation.ts";
import { HoldExceeded } from "./hold-limit.ts";

/**
 * How long writes are refused that may belong to a function without its lock, in milliseconds. It is several
 * times the default timeout of a call. It must end, because a shared timer or connection belongs to the
 * function that happened to use it first.
 */
export const REFUSAL_MS = 20_000;

/** The default `drainMs` of a consumer or a job. It is half of the time that Docker gives a container to stop. */
export const DRAIN_MS = 5_000;

/** One or several locks, a leadership, a partition, a job's lock or a message. */
export type Owned = (Ownership | JointOwnership) & {
  /** Aborted once it has been released or may have been lost. */
  readonly signal: AbortSignal;
};

/** How a function is stopped. */
export interface StopOptions {
  /** The application's request to stop. */
  readonly signal?: AbortSignal | undefined;
  /** How long after a stop the function's own signal is aborted. Default 0. */
  readonly drainMs?: number | undefined;
}

/** The client's side of a run. */
export interface RunRegistry {
  /** The running functions that have lost their locks, with the time of the loss. */
  readonly losses: Map<Run, number>;
  /** Called once the function has settled and its recipe has finished. */
  remove(run: Run): void;
}

/**
 * One call of an application's function under a lock. Every recipe calls its function through this class,
 * which decides when the function is stopped, what its end means, and for how long its writes are fenced.
 * A recipe calls `call` at most once, reports the outcome, and then calls `finish`.
 */
export class Run {
  readonly registry: RunRegistry;
  readonly owned: Owned;
  readonly drainMs: number;
  /** Whether an enclosing function is allowed to finish after a stop. */
  readonly isInsideDrain: boolean;
  /**
   * `succeeded` if the function returned before its signal was aborted, and `failed` if it threw an error
   * that the abort does not explain. A function that has not started or not ended counts as `interrupted`.
   */
  outcome: "succeeded" | "failed" | "interrupted" = "interrupted";
  isRunning = false;
  /** Whether the function has released the lock itself, and so means to continue without it. */
  hasReleased = false;
  hasCalledClose = false;
  /** Whether a closing client keeps the lock for the function, although it has aborted the lock's signal. */
  isKept = false;
  /** The releases of its locks that a closing client has postponed. */
  readonly releases: (() => unknown)[] = [];
  readonly #controller = lazyAbortController(() => this.owned.signal.aborted);
  readonly #frame = new Frame(this);
  readonly #forgets: (() => void)[];
  /** The first signal that asked the function to stop. */
  #stop: AbortSignal | undefined;
  /** The running functions that this one has started. */
  #inner: Set<Run> | undefined;
  #drain: Deadline | undefined;
  #onDrained: (() => void) | undefined;
  #isFinished = false;
  #endedAtMs: number | undefined;

  /** `outer` are the running functions that enclose this one. */
  constructor(
    registry: RunRegistry,
    owned: Owned,
    outer: readonly Run[],
    { signal, drainMs = 0 }: StopOptions,
  ) {
    this.registry = registry;
    this.owned = owned;
    this.drainMs = drainMs;
    this.#frame.adoptListeners(this.signal);
    this.#frame.adoptListeners(owned.signal);
    this.isInsideDrain = outer.some((run) => run.drainMs > 0);
    this.#forgets = [onceAborted(owned.signal, () => this.#onLockEnd())];
    if (signal !== undefined) this.#forgets.push(onceAborted(signal, () => this.stop(signal)));
    for (const run of outer) {
      run.#inner ??= new Set();
      run.#inner.add(this);
      this.#forgets.push(() => run.#inner?.delete(this));
    }
  }

  /** The function's signal. */
  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  /** Whether the function has not ended, and still has its lock as far as the client knows. */
  get isHeld(): boolean {
    return this.#endedAtMs === undefined && (this.isKept || !this.owned.signal.aborted);
  }

  /** Whether the code that the function has started belongs to no function any more. */
  get isForgotten(): boolean {
    return this.#endedAtMs !== undefined && performance.now() - this.#endedAtMs >= REFUSAL_MS;
  }

  /** Calls the function, and settles like it. Rejects with the signal's reason if a stop came first. */
  async call<Result>(work: (signal: AbortSignal) => Result): Promise<Awaited<Result>> {
    // A function that started under an aborted signal might wait for ever for an `abort` event.
    this.signal.throwIfAborted();
    this.#stop?.throwIfAborted();
    this.isRunning = true;
    try {
      const result = await this.#frame.run(() => work(this.signal));
      if (!this.signal.aborted || this.hasReleased) this.outcome = "succeeded";
      return result;
    } catch (error) {
      const isExplained = this.hasReleased ? isCausedByAbort : isCancellation;
      if (!this.signal.aborted || !isExplained(error, this.signal)) this.outcome = "failed";
      throw error;
    } finally {
      this.isRunning = false;
      this.#end();
    }
  }

  /** Aborts the function's signal. */
  abort(reason: unknown): void {
    this.#controller.abort(reason);
    this.#onDrained?.();
  }

  /** Resolves once the function's signal is aborted, or its outcome has been reported. */
  untilDrained(): Promise<void> {
    return new Promise((resolve) => {
      if (this.signal.aborted) resolve();
      else this.#onDrained = resolve;
    });
  }

  /** Tells the client that the recipe needs it no longer. An abandoned function may still be running. */
  finish(): void {
    this.#isFinished = true;
    if (!this.isRunning) this.#end();
  }

  #end(): void {
    if (this.#endedAtMs === undefined) {
      this.#endedAtMs = performance.now();
      const staysFenced = this.outcome !== "succeeded" && !this.hasReleased;
      this.#frame.settle(staysFenced);
      // Their writes are refused from now on, which is not their failure.
      for (const run of staysFenced ? (this.#inner ?? []) : []) {
        run.abort(new Fenced(`the function that held ${keysOf(this.owned)} has ended`));
      }
      this.#drain?.cancel();
      for (const forget of this.#forgets) forget();
      this.registry.losses.delete(this);
    }
    if (!this.#isFinished) return;
    for (const release of this.releases.splice(0)) release();
    this.#onDrained?.();
    this.registry.remove(this);
  }

  /** Stops the function because `stop` has been aborted, at once or after `drainMs`. */
  stop(stop: AbortSignal): void {
    if (this.#endedAtMs !== undefined) return;
    this.#stop ??= stop;
    // After the loss of an enclosing lock, the function's writes are refused, so it could not finish.
    if (this.drainMs === 0 || stop.reason instanceof OwnershipLost) this.abort(stop.reason);
    else this.#drain ??= new Deadline(this.drainMs, () => this.abort(stop.reason));
  }

  #onLockEnd(): void {
    const { signal } = this.owned;
    // With `holdMaxMs`, the application has chosen to go on beside the function.
    if (this.isRunning && isLost(signal) && !(signal.reason instanceof HoldExceeded)) {
      this.registry.losses.set(this, performance.now());
    }
    this.abort(signal.reason);
  }
}

/** Whether a lock's signal was aborted by a loss, as opposed to a release or the client's `close`. */
export function isLost(signal: AbortSignal): boolean {
  return signal.aborted && !(signal.reason instanceof Closed);
}

/** The functions that started the calling code, outermost first. */
export function enclosingRuns(): Run[] {
  return enclosingMarkers().filter((marker) => marker instanceof Run);
}

/**
 * Called when the application releases a lock. If its own function does so while it holds the lock, that
 * function's later writes are not fenced. A release by other code takes the lock away from the function.
 */
export function noteRelease(released: Ownership | JointOwnership): void {
  for (const run of enclosingRuns()) {
    const { owned } = run;
    const isOwn = isJoint(owned) || isJoint(released) ? owned === released : isSame(owned, released);
    if (isOwn && run.isHeld) run.hasReleased = true;
  }
}

/** Whether two objects stand for the same acquisition of a lock. */
export function isSame(one: Ownership, other: Ownership): boolean {
  return one.key === other.key && one.token === other.token;
}
