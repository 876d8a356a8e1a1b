import { QuorateError } from "#sdk";
import { contenderValue } from "../invariants/queue-entries.ts";
import { onAbort } from "./abort-signal.ts";
import type { ClientContext } from "./client.ts";
import { lockPaths } from "./locks.ts";

/** Interval at which a client checks whether to start a new wait. */
const POLL_MS = 200;

/**
 * Waits for one lock at a time, without a timeout. These waits may still be pending at the end of a run, when
 * each must still have its queue entry.
 */
export async function runUnboundedWaits(context: ClientContext): Promise<void> {
  const { random, thinkMs, stopping, sleep } = context;
  let waiting = false;
  while (!stopping()) {
    await sleep(POLL_MS + random.exponential(thinkMs));
    if (waiting || stopping()) continue;
    waiting = true;
    void waitPatiently(context).then(() => {
      waiting = false;
    });
  }
}

async function waitPatiently({ quorate, recorder, random, ending, sleep }: ClientContext): Promise<void> {
  const path = random.pick(lockPaths);
  const attempt = recorder.nextAttempt();
  recorder.tell({ kind: "lockWaiting", attempt, path });
  try {
    const lock = await quorate.lock(path, { value: contenderValue(attempt) });
    recorder.tell({ kind: "lockGranted", attempt, path, token: lock.token });
    onAbort(lock.signal, () => recorder.tell({ kind: "lockLost", attempt, path }));
    await sleep(random.exponential(300));
    if (ending()) return;
    await lock.release();
    recorder.tell({ kind: "lockReleased", attempt, path });
  } catch (error) {
    if (!(error instanceof QuorateError)) throw error;
    recorder.tell({ kind: "lockFailed", attempt, path, code: error.code });
  }
}
