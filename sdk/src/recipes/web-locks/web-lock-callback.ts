import { queueAt } from "#common/recipes/lock-queues";
import { duration } from "../../errors/duration.ts";
import { withUnknownOutcome } from "../../errors/error-class.ts";
import { onAbort } from "../../process/abort-listeners.ts";
import { warn } from "../../process/warning.ts";
import { Lock } from "../locks/lock.ts";
import { runOnce } from "../locks/with-lock.ts";
import type { Contender } from "../ownership/contender.ts";
import { isLost } from "../ownership/run.ts";
import type { RunningWork } from "../ownership/running-work.ts";

/**
 * How long a callback may outlast its lock without a warning, in milliseconds. It exceeds the default
 * request timeout, so that a call which is in progress during an outage can fail first.
 */
const LOST_CALLBACK_GRACE_MS = 6_000;

/**
 * Runs the callback of a Web Lock, and releases the lock.
 *
 * Invariant: a loss rejects at once, without waiting for the callback or for the release. Standard code leads
 * in a callback that never settles, and learns of a loss only from this rejection. The exception is the
 * program's own `close()`, which keeps the lock for the callback. A rejection would crash a clean shutdown.
 */
export function runCallback(
  running: RunningWork,
  contender: Contender,
  callback: (signal: AbortSignal) => unknown,
): Promise<unknown> {
  if (contender.loss !== undefined) return Promise.reject(contender.loss);
  let isRunning = false;
  const run = async (signal: AbortSignal): Promise<unknown> => {
    isRunning = true;
    try {
      return await callback(signal);
    } finally {
      isRunning = false;
    }
  };
  const warnIfRunning = (): void => {
    if (!isRunning) return;
    warn(
      "QUORATE_WEB_LOCK_LOST",
      `${queueAt(contender.key).key}: the lock was lost ${duration(LOST_CALLBACK_GRACE_MS)} ago, but its callback has not settled, and another client may hold the lock; when request rejects, stop the callback's work or exit`,
    );
  };
  return new Promise((resolve, reject) => {
    onAbort(contender.signal, () => {
      if (!isLost(contender.signal)) return;
      reject(withUnknownOutcome(contender.loss));
      setTimeout(warnIfRunning, LOST_CALLBACK_GRACE_MS).unref();
    });
    runOnce(running, new Lock(contender), run, {}).then(resolve, reject);
  });
}
