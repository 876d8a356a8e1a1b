import { bounds } from "../../bounds.ts";
import { withUnknownOutcome } from "../../errors/error-class.ts";
import { OutcomeUnknown } from "../../errors/quorate-error.ts";
import { keysOf } from "../../kv/joint-fence.ts";
import { throwIfAborted } from "../../process/timeout.ts";
import { isCancellation } from "../ownership/cancellation.ts";
import type { Contender } from "../ownership/contender.ts";
import { Held } from "../ownership/held.ts";
import type { WithLockOptions } from "../ownership/options.ts";
import type { OwnedWork } from "../ownership/run-while-owned.ts";
import type { RunningWork } from "../ownership/running-work.ts";
import type { Lock } from "./lock.ts";
import { MultiLock } from "./multi-lock.ts";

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
 * Invariant: this resolves only if no loss of a lock is known by the end of the release, and `close` has not
 * interrupted the work.
 */
export async function runOnce<Owned extends Held | MultiLock, Result>(
  running: RunningWork,
  lock: Owned,
  work: OwnedWork<Owned, Result>,
  { signal, holdMaxMs }: WithLockOptions,
): Promise<Result> {
  const holder = lock instanceof MultiLock ? jointHolder(lock) : Held.contenderOf(lock);
  const { closing } = running;
  const run = running.begin(lock, { signal });
  /** Resolves with the reason why the work could not rely on its lock, if there is one. */
  const release = async (): Promise<unknown> => {
    const closed = run.outcome === "interrupted" ? closing.reason : undefined;
    const releasing = holder.finish();
    // Stop whatever the work has left running.
    run.abort(lock.signal.reason);
    run.finish();
    return (await releasing) ?? closed;
  };
  let result: Result;
  let hasStarted = false;
  try {
    throwIfAborted(`withLock ${keysOf(lock)}`, signal);
    const start = (stop: AbortSignal): Result | Promise<Result> => {
      hasStarted = true;
      return work(stop, lock);
    };
    result = await holder.supervise(() => run.call(start), holdMaxMs);
  } catch (error) {
    // An error for the abort says less than the reason for it, unless it identifies a write in doubt.
    const isAbort = isCancellation(error, run.signal) && !(error instanceof OutcomeUnknown);
    const loss = await release();
    const failure = loss !== undefined && isAbort ? loss : error;
    throw hasStarted ? withUnknownOutcome(failure) : failure;
  }
  const loss = await release();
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
