import { duration } from "../../errors/duration.ts";
import { Closed, Fenced } from "../../errors/quorate-error.ts";
import { keysOf, locksOf } from "../../kv/joint-fence.ts";
import type { MutationOptions, Ownership } from "../../kv/options.ts";
import { abortWith, onceAborted } from "../../process/abort-listeners.ts";
import { Deadline } from "../../process/deadline.ts";
import { throwUncaught } from "../../process/uncaught.ts";
import { warn } from "../../process/warning.ts";
import { enclosingMarkers, outsideWork, runMarked } from "../../process/work-context.ts";
import {
  enclosingRuns,
  isSame,
  type Owned,
  REFUSAL_MS,
  Run,
  type RunRegistry,
  type StopOptions,
} from "./run.ts";

/**
 * How long a `close` that a function has called waits for that function. The caller is usually a SIGTERM
 * handler that the function has installed, but it may be the function itself.
 */
const OWN_FUNCTION_WAIT_MS = 1_000;

const UNRELATED = {};

/** Wraps a listener that cannot belong to a function under a lock, so that no loss refuses its writes. */
export function unrelated<Event>(listener: (event: Event) => unknown): (event: Event) => void {
  return (event) => {
    runMarked(UNRELATED, () => listener(event)).catch(throwUncaught);
  };
}

/**
 * The functions that one client runs under locks. Invariants, for a write without a `fence` option:
 *
 * 1. If a function has started the write, it is applied only while that function holds its lock, unless the
 *    function has released the lock itself.
 * 2. Only success lifts that fence. After any other end, the writes of the tasks that the function has left
 *    behind are refused for `REFUSAL_MS`.
 * 3. A write that no function has started may come from a function's listener or stream. It is refused while
 *    a function runs without its lock, for at most `REFUSAL_MS` after the loss.
 *
 * Closing the client does not release the lock of a function before that has settled.
 */
export class RunningWork implements RunRegistry {
  readonly losses = new Map<Run, number>();
  /** The runs that have not finished. After `retire`, only those that the client waits for. */
  readonly #runs = new Set<Run>();
  readonly #checkClock: () => unknown;
  readonly #closed: AbortSignal;
  readonly #closing = new AbortController();
  readonly #ended = new AbortController();
  /** Set if closing the client has to wait for functions. Ends that wait. */
  #onIdle: (() => void) | undefined;
  /** Begin the last wait of the calls of `close` that the functions have made themselves. */
  readonly #closers: (() => void)[] = [];

  /**
   * `checkClock` aborts the signals of the locks whose session may have expired. The client aborts `closed`
   * together with `retire`.
   */
  constructor(checkClock: () => unknown, closed: AbortSignal) {
    this.#checkClock = checkClock;
    this.#closed = closed;
  }

  /**
   * Aborted when `close` stops what the calling code starts. That is at once, except inside a function that
   * is allowed to finish, which may need further locks.
   */
  get closing(): AbortSignal {
    return this.#enclosing().some(({ drainMs }) => drainMs > 0) ? this.#closed : this.#closing.signal;
  }

  /** Aborted once the client is closed, and serves no function any more. */
  get ended(): AbortSignal {
    return this.#ended.signal;
  }

  /** Prepares a call of a function that `owned` protects. */
  begin(owned: Owned, options: StopOptions): Run {
    const run = new Run(this, owned, this.#enclosing(), options);
    this.#runs.add(run);
    if (this.#closing.signal.aborted && !run.isInsideDrain) run.stop(this.#closing.signal);
    return run;
  }

  /** Wraps a function for a recipe that has no outcome to report. */
  protect<Given extends Owned, Result>(
    work: (signal: AbortSignal, owned: Given) => Result,
  ): (stop: AbortSignal, owned: Given) => Promise<Awaited<Result>> {
    return (stop, owned) => {
      const run = this.begin(owned, { signal: stop });
      return run.call((signal) => work(signal, owned)).finally(() => run.finish());
    };
  }

  remove(run: Run): void {
    this.#runs.delete(run);
    if (this.#closing.signal.aborted) this.#wakeClosers();
  }

  /**
   * Runs the loop of a recipe, whose `stop` is aborted by the application's `signal` or by `close`. Rejects with
   * Closed if that was called before.
   */
  async untilStopped<Result>(
    signal: AbortSignal | undefined,
    loop: (stop: AbortController) => Promise<Result>,
  ): Promise<Result> {
    const { closing } = this;
    if (closing.aborted) throw new Closed("the client is closed");
    const stop = new AbortController();
    const forget = abortWith(stop, signal === undefined ? [closing] : [signal, closing]);
    return loop(stop).finally(forget);
  }

  /**
   * Gives a write without a `fence` option the innermost lock of the calling code. A request has only one
   * fence, so this throws Fenced if any of the locks is known to be lost.
   */
  withFence<Options extends MutationOptions>(action: string, options: Options): Options {
    if (options.fence !== undefined) return options;
    let fence: Owned | undefined;
    let isAttributed = false;
    for (const marker of enclosingMarkers()) {
      isAttributed ||= marker === UNRELATED;
      if (!(marker instanceof Run) || marker.registry !== this || marker.isForgotten) continue;
      isAttributed = true;
      if (marker.hasReleased) continue;
      if (!marker.isHeld) {
        throw this.#refusal(action, marker, "the function that started this code no longer holds");
      }
      fence = marker.owned;
    }
    if (fence !== undefined) return { ...options, fence };
    if (!isAttributed) this.#refuseAfterLoss(action);
    return options;
  }

  #refuseAfterLoss(action: string): void {
    // A process that was paused may run a listener before the timer that would tell it of the loss.
    if (this.#runs.size > 0) this.#checkClock();
    if (this.losses.size === 0) return;
    for (const [run, lostAtMs] of this.losses) {
      if (performance.now() - lostAtMs < REFUSAL_MS) {
        throw this.#refusal(
          action,
          run,
          "it may come from a listener or stream of the function that has lost",
        );
      }
      this.losses.delete(run);
    }
  }

  #refusal(action: string, { owned }: Run, reason: string): Error {
    if (this.#ended.signal.aborted) return new Closed("the client is closed");
    const remedies = "pass { fence: lock } if the write needs a lock, or { fence: null } if it needs none";
    const message = `${action}: not applied, because ${reason} ${keysOf(owned)}; ${remedies}`;
    return new Fenced(message, { cause: owned.signal.reason });
  }

  /**
   * Calls `listener` if a function that encloses the calling code loses its lock before it settles. Returns a
   * function that unsubscribes.
   */
  onEnclosingLoss(listener: (reason: unknown) => void): () => void {
    const forgets = this.#enclosing().map((run) =>
      onceAborted(run.owned.signal, () => {
        if (run.isRunning && !run.isHeld && !run.hasReleased) listener(run.owned.signal.reason);
      }),
    );
    return () => {
      for (const forget of forgets) forget();
    };
  }

  /**
   * The first step of closing the client: stops all recipes and their functions. Returns undefined unless some
   * of these are allowed to finish. The client must work as usual until the promise resolves.
   */
  stop(reason: Closed): Promise<unknown> | undefined {
    outsideWork(() => this.#closing.abort(reason));
    for (const run of [...this.#runs]) if (!run.isInsideDrain) run.stop(this.#closing.signal);
    const draining = [...this.#runs].filter(({ signal, drainMs }) => drainMs > 0 && !signal.aborted);
    return draining.length === 0 ? undefined : Promise.all(draining.map((run) => run.untilDrained()));
  }

  /**
   * The second step, before the client ends its watches and waits. Returns undefined if no function has a
   * lock. Otherwise resolves with whether all of them have finished within `timeoutMs`; they can read and
   * write until then.
   */
  retire(reason: Closed, timeoutMs: number): Promise<boolean> | undefined {
    for (const run of this.#runs) {
      run.isKept = !run.owned.signal.aborted;
      // A function that has released its lock, or acknowledged its message, may have more to do.
      if (!run.isKept && !(run.isRunning && run.hasReleased)) this.#runs.delete(run);
    }
    if (this.#runs.size === 0) {
      this.#ended.abort(reason);
      return undefined;
    }
    return new Promise<boolean>((resolve) => {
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
      this.#wakeClosers();
    }).finally(() => this.#ended.abort(reason));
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
   * released when that function has finished. Any other lock may be in use by one of them too, and ends with
   * the session.
   */
  releaseAfterUse(lock: Ownership, release: () => Promise<void>): Promise<void> {
    if (this.#onIdle === undefined) return release();
    for (const run of this.#runs) {
      if (locksOf(run.owned).some((each) => isSame(each, lock))) run.releases.push(release);
    }
    return Promise.resolve();
  }

  #wakeClosers(): void {
    if (this.#runs.size === 0) this.#onIdle?.();
    for (const run of this.#runs) if (!run.hasCalledClose) return;
    for (const closer of this.#closers.splice(0)) closer();
  }

  /** The running functions of this client that started the calling code. */
  #enclosing(): Run[] {
    return enclosingRuns().filter((run) => run.isRunning && this.#runs.has(run));
  }
}
