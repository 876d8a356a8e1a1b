import { type Lock, QuorateError } from "#sdk";
import { contenderValue } from "../invariants/queue-entries.ts";
import { onAbort } from "./abort-signal.ts";
import type { ClientContext } from "./client.ts";
import { fencedPut, lockPaths, unbrokenLockPath } from "./locks.ts";

/** Chance that the work ignores its signal and outlasts `holdMaxMs`. */
const HANGS_CHANCE = 0.2;
const HOLD_MAX_MS = 400;

/** Runs work with `withLock`. Some of it hangs, and then writes with the fence of the lock that it lost. */
export async function runScopedLocks(context: ClientContext): Promise<void> {
  const { quorate, recorder, random, thinkMs, stopping, sleep } = context;
  while (!stopping()) {
    await sleep(random.exponential(thinkMs * 2));
    if (stopping()) return;
    const path = random.pick([lockPaths[0], unbrokenLockPath]);
    const attempt = recorder.nextAttempt();
    const work = async (signal: AbortSignal, lock: Lock): Promise<void> => {
      const { token } = lock;
      recorder.tell({ kind: "lockGranted", attempt, path, token });
      onAbort(signal, () => recorder.tell({ kind: "lockLost", attempt, path }));
      await sleep(random.chance(HANGS_CHANCE) ? 2 * HOLD_MAX_MS : random.exponential(50));
      if (!signal.aborted) recorder.tell({ kind: "stillOwned", path, token });
      await fencedPut(context, lock);
    };
    let running: Promise<void> | undefined;
    const start = (signal: AbortSignal, lock: Lock): Promise<void> => {
      running = work(signal, lock);
      return running;
    };
    recorder.tell({ kind: "lockWaiting", attempt, path });
    try {
      const timeoutMs = random.pick([500, 3_000]);
      await quorate.withLock(path, start, {
        value: contenderValue(attempt),
        timeoutMs,
        holdMaxMs: HOLD_MAX_MS,
      });
      recorder.tell({ kind: "lockReleased", attempt, path });
    } catch (error) {
      if (!(error instanceof QuorateError)) throw error;
      recorder.tell({ kind: "lockFailed", attempt, path, code: error.code });
    }
    await running;
  }
}
