import { bounds } from "../../bounds.js";
import { withUnknownOutcome } from "../../errors/error-class.js";
import { OutcomeUnknown } from "../../errors/quorate-error.js";
import { keysOf } from "../../kv/joint-fence.js";
import { abortWith } from "../../process/abort-listeners.js";
import { lazyAbortController } from "../../process/lazy-abort-controller.js";
import { throwIfAborted } from "../../process/timeout.js";
import { isCancellation } from "../ownership/cancellation.js";
import type { Contender } from "../ownership/contender.js";
import { Held } from "../ownership/held.js";
import type { WithLockOptions } from "../ownership/options.js";
import type { OwnedWork } from "../ownership/run-while-owned.js";
import type { Lock } from "./lock.js";
import { MultiLock } from "./multi-lock.js";

type OneKey<Result> = [key: string, work: OwnedWork<Lock, Result>, options?: WithLockOptions | undefined];
type SeveralKeys<Result> = [
  keys: readonly string[],
  work: OwnedWork<MultiLock, Result>,
  options?: WithLockOptions | undefined,
];

/** The arguments of either form of `withLock`. */
export type WithLockArguments<Result> = OneKey<Result> | SeveralKeys<Result>;

/** Tells the two forms apart. */
export function hasOneKey<Result>(args: WithLockArguments<Result>): args is OneKey<Result> {
  return typeof args[0] === "string";
}

/** Adds the default timeout of the calls whose wait for a lock is bounded. */
export function withWaitLimit<Options extends WithLockOptions>(options: Options): Options {
  return { ...options, timeoutMs: options.timeoutMs ?? bounds.lockWaitMs };
}

/**
 * Runs `work` once under a lock or several that were just acquired, and releases them; see `Quorate.withLock`.
 *
 * Invariant: this resolves only if no loss of a lock is known by the end of the release.
 */
export async function runOnce<Owned extends Held | MultiLock, Result>(
  lock: Owned,
  work: OwnedWork<Owned, Result>,
  { signal, holdMaxMs }: WithLockOptions,
): Promise<Result> {
  const holder = lock instanceof MultiLock ? jointHolder(lock) : Held.contenderOf(lock);
  const { stop, forget } = workSignal(lock, signal);
  let result: Result;
  let hasStarted = false;
  try {
    // Do not start work under an aborted signal: it might wait for ever for an `abort` event.
    throwIfAborted(`withLock ${keysOf(lock)}`, signal);
    stop.throwIfAborted();
    hasStarted = true;
    result = await holder.supervise(() => work(stop, lock), holdMaxMs);
  } catch (error) {
    forget();
    const loss = await holder.finish();
    // An error for the abort says less than the reason for it, unless it identifies a write in doubt.
    const isAbort = isCancellation(error, stop) && !(error instanceof OutcomeUnknown);
    const failure = loss !== undefined && isAbort ? loss : error;
    throw hasStarted ? withUnknownOutcome(failure) : failure;
  }
  forget();
  const loss = await holder.finish();
  if (loss !== undefined) throw withUnknownOutcome(loss);
  return result;
}

/** Treats the contenders of several locks as one. */
function jointHolder({ locks }: MultiLock): Pick<Contender, "supervise" | "finish"> {
  const contenders = locks.map((lock) => Held.contenderOf(lock));
  return {
    supervise: async (work, holdMaxMs) => {
      const running = work();
      return Promise.race(contenders.map((contender) => contender.supervise(() => running, holdMaxMs)));
    },
    finish: async () => {
      const losses = await Promise.all(contenders.map((contender) => contender.finish()));
      return losses.find((loss) => loss !== undefined);
    },
  };
}

/** Combines the lock's signal with the caller's, if there is one. */
function workSignal(
  lock: Held | MultiLock,
  signal: AbortSignal | undefined,
): { readonly stop: AbortSignal; readonly forget: () => void } {
  if (signal === undefined) return { stop: lock.signal, forget: () => undefined };
  const both = lazyAbortController(() => lock.signal.aborted);
  // Stay subscribed to the lock, so that the release stops whatever the work has left running.
  abortWith(both, [lock.signal]);
  return { stop: both.signal, forget: abortWith(both, [signal]) };
}
