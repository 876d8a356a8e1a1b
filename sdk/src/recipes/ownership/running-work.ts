import { duration } from "../../errors/duration.js";
import { Closed, Fenced, OwnershipLost } from "../../errors/quorate-error.js";
import { keysOf, locksOf } from "../../kv/joint-fence.js";
import type { JointOwnership, MutationOptions, Ownership } from "../../kv/options.js";
import { onceAborted } from "../../process/abort-listeners.js";
import { Deadline } from "../../process/deadline.js";
import { warn } from "../../process/warning.js";
import { enclosingMarkers, runMarked } from "../../process/work-context.js";

/**
 * How long a `close` that a function has called waits for that function. The caller is usually a SIGTERM
 * handler that the function has installed, but it may be the function itself.
 */
const OWN_FUNCTION_WAIT_MS = 1_000;

/** One or several locks, a leadership, a partition, a cron run or a message. */
type Owned = (Ownership | JointOwnership) & {
  /** Aborted once it has been released or may have been lost. */
  readonly signal: AbortSignal;
};

/** One call of an application's function under a lock. */
class Run {
  readonly client: RunningWork;
  readonly owned: Owned;
  /** Whether the function has released the lock itself, and so means to continue without it. */
  hasReleased = false;
  hasCalledClose = false;
  /** The releases of its locks that a closing client has postponed. */
  readonly releases: (() => unknown)[] = [];

  constructor(client: RunningWork, owned: Owned) {
    this.client = client;
    this.owned = owned;
  }
}

/**
 * Runs the functions that an application passes to one client's `withLock` and the like. Invariants, until
 * such a function settles:
 *
 * 1. A write that it makes through that client is applied only while its lock is held, unless the write has a
 *    `fence` option or the function has released the lock itself.
 * 2. Closing the client does not release its lock.
 *
 * If the function rejects after a loss, the first invariant continues to hold for the tasks that it leaves
 * behind. Otherwise one refused write in a `Promise.all` would take the fence off all the others.
 */
export class RunningWork {
  /** The unsettled functions. Once the client is closing, only those that still had their locks then. */
  readonly #runs = new Set<Run>();
  #isClosed = false;
  /** Set if closing the client has to wait for functions. Ends that wait. */
  #onIdle: (() => void) | undefined;
  /** Begin the last wait of the calls of `close` that the functions have made themselves. */
  readonly #closers: (() => void)[] = [];

  /** Calls `work`, which `owned` protects. */
  async run<Result>(owned: Owned, work: () => Result): Promise<Awaited<Result>> {
    const run = new Run(this, owned);
    this.#runs.add(run);
    try {
      return await runMarked(
        run,
        work,
        (error) => !run.hasReleased && (error instanceof OwnershipLost || this.#hasLost(run)),
      );
    } finally {
      this.#runs.delete(run);
      for (const release of run.releases) release();
      if (this.#onIdle !== undefined) this.#wakeClosers();
    }
  }

  /** Returns a function that passes each call of `work` through `run`. */
  protect<Given extends Owned, Result>(
    work: (signal: AbortSignal, owned: Given) => Result,
  ): (signal: AbortSignal, owned: Given) => Promise<Awaited<Result>> {
    return (signal, owned) => this.run(owned, () => work(signal, owned));
  }

  /**
   * Gives a write without a `fence` option the innermost lock of the calling code. A request has only one
   * fence, so this throws Fenced if any of the locks is known to be lost.
   */
  withFence<Options extends MutationOptions>(action: string, options: Options): Options {
    if (options.fence !== undefined) return options;
    let fence: Owned | undefined;
    for (const run of enclosingMarkers()) {
      if (!(run instanceof Run) || run.client !== this || run.hasReleased) continue;
      const { signal } = run.owned;
      if (signal.aborted) {
        if (this.#isClosed) throw new Closed("the client is closed");
        const message = `${action}: not applied, because the calling function no longer holds ${keysOf(run.owned)}; a write that does not need the lock can pass { fence: null }`;
        throw new Fenced(message, { cause: signal.reason });
      }
      fence = run.owned;
    }
    return fence === undefined ? options : { ...options, fence };
  }

  /**
   * Calls `listener` if a function that encloses the calling code loses its lock before it settles. Returns a
   * function that unsubscribes.
   */
  onEnclosingLoss(listener: (reason: unknown) => void): () => void {
    const forgets = this.#enclosing().map((run) =>
      onceAborted(run.owned.signal, () => {
        if (this.#runs.has(run) && this.#hasLost(run)) listener(run.owned.signal.reason);
      }),
    );
    return () => {
      for (const forget of forgets) forget();
    };
  }

  /**
   * Begins to close the client. Returns undefined if no function has a lock. Otherwise resolves with whether
   * all of them have settled within `timeoutMs`.
   */
  close(timeoutMs: number): Promise<boolean> | undefined {
    this.#isClosed = true;
    for (const run of this.#runs) if (run.owned.signal.aborted) this.#runs.delete(run);
    if (this.#runs.size === 0) return undefined;
    return new Promise((resolve) => {
      const deadline = new Deadline(timeoutMs, () => {
        const [first] = this.#runs;
        warn(
          "QUORATE_WORK_OUTLASTS_CLOSE",
          `close: the function that holds ${first && keysOf(first.owned)} has not ended within ${duration(timeoutMs)}, so the session is left to expire; let it end when its signal is aborted`,
        );
        resolve(false);
      });
      this.#onIdle = () => {
        deadline.cancel();
        resolve(true);
      };
    });
  }

  /**
   * Returns what a caller of `close` waits for. A function that waited for `closing` would wait for itself,
   * so it waits only briefly for the functions that have called `close`.
   */
  untilClosed(closing: Promise<void>): Promise<void> {
    const callers = this.#enclosing();
    if (callers.length === 0) return closing;
    for (const run of callers) run.hasCalledClose = true;
    return new Promise((resolve) => {
      this.#closers.push(() => {
        // Once the functions have ended, only the session remains to be closed.
        const deadline = new Deadline(OWN_FUNCTION_WAIT_MS, () => {
          if (this.#runs.size > 0) resolve();
        });
        void closing.then(() => deadline.cancel());
      });
      void closing.then(resolve);
      this.#wakeClosers();
    });
  }

  /**
   * Calls `release`, unless the client is closing and functions are running. A function's lock is then
   * released when that function settles. Any other lock may be in use by one of them too, and ends with the
   * session.
   */
  releaseAfterUse({ key, token }: Ownership, release: () => Promise<void>): Promise<void> {
    if (this.#onIdle === undefined) return release();
    for (const run of this.#runs) {
      if (locksOf(run.owned).some((lock) => lock.key === key && lock.token === token)) {
        run.releases.push(release);
      }
    }
    return Promise.resolve();
  }

  #wakeClosers(): void {
    if (this.#runs.size === 0) this.#onIdle?.();
    for (const run of this.#runs) if (!run.hasCalledClose) return;
    for (const closer of this.#closers.splice(0)) closer();
  }

  /** The unsettled functions that started the calling code. */
  #enclosing(): Run[] {
    return enclosingMarkers().filter((run): run is Run => run instanceof Run && this.#runs.has(run));
  }

  #hasLost({ owned, hasReleased }: Run): boolean {
    return owned.signal.aborted && !hasReleased && !this.#isClosed;
  }
}

/**
 * Called when the application releases `owned`. If its own function does so, that function's later writes
 * are not fenced. A release by other code takes the lock away from the function, like a loss.
 */
export function noteRelease(owned: Ownership | JointOwnership): void {
  for (const run of enclosingMarkers()) {
    if (run instanceof Run && run.owned === owned) run.hasReleased = true;
  }
}
