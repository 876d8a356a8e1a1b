import { Fenced } from "../../errors/quorate-error.js";
import type { MutationOptions, Ownership } from "../../kv/options.js";
import { enclosingMarkers, runMarked } from "../../process/work-context.js";

/** A lock, leadership, partition, cron run or message. */
interface Owned extends Ownership {
  /** Aborted once it has been released or may have been lost. */
  readonly signal: AbortSignal;
}

/** One call of an application's function under a lock. */
class Run {
  readonly client: RunningWork;
  readonly owned: Owned;
  /** Whether the function has released the lock itself, and so means to continue without it. */
  hasReleased = false;

  constructor(client: RunningWork, owned: Owned) {
    this.client = client;
    this.owned = owned;
  }
}

/**
 * Runs the functions that an application passes to one client's `withLock` and the like.
 *
 * Invariant: until such a function settles, a write that it makes through that client is applied only while
 * its lock is held, unless the write has a `fence` option or the function has released the lock itself.
 */
export class RunningWork {
  /** Calls `work`, which `owned` protects. */
  run<Result>(owned: Owned, work: () => Result): Promise<Awaited<Result>> {
    return runMarked(new Run(this, owned), work);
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
    let fence: Ownership | undefined;
    for (const run of enclosingMarkers()) {
      if (!(run instanceof Run) || run.client !== this || run.hasReleased) continue;
      const { key, signal } = run.owned;
      if (signal.aborted) {
        const message = `${action}: not applied, because the calling function no longer holds ${key}; a write that does not need the lock can pass { fence: null }`;
        throw new Fenced(message, { cause: signal.reason });
      }
      fence = run.owned;
    }
    return fence === undefined ? options : { ...options, fence };
  }
}

/**
 * Called when the application releases `owned`. If its own function does so, that function's later writes
 * are not fenced. A release by other code takes the lock away from the function, like a loss.
 */
export function noteRelease(owned: Ownership): void {
  for (const run of enclosingMarkers()) {
    if (run instanceof Run && run.owned === owned) run.hasReleased = true;
  }
}
