import { type Ownership, op, QuorateError } from "#sdk";
import { contenderValue } from "../invariants/queue-entries.ts";
import { onAbort } from "./abort-signal.ts";
import type { ClientContext } from "./client.ts";

/**
 * Few locks, so that clients contend. The second is nested in the first, and its keys sort before the first
 * lock's entries.
 */
export const lockPaths = ["/l/a", "/l/a/-b"] as const;

/** A lock that no client breaks, so that every loss of it must be explained by a release or an expiry. */
export const unbrokenLockPath = "/l/u";

/** Chance that an owner keeps its lock until it is told that the lock was lost. */
const HOLDS_ON_CHANCE = 0.05;
/** Chance that a client breaks the lock before it tries to acquire it. */
const BREAKS_CHANCE = 0.2;

/** Acquires and holds locks, and makes fenced writes, some of them deliberately late. */
export async function runLocks(context: ClientContext): Promise<void> {
  const { quorate, recorder, random, thinkMs, stopping, ending, sleep } = context;
  while (!stopping()) {
    await sleep(random.exponential(thinkMs * 2));
    if (stopping()) return;
    const path = random.pick(lockPaths);
    if (random.chance(BREAKS_CHANCE)) await breakLock(context, path);
    const attempt = recorder.nextAttempt();
    recorder.tell({ kind: "lockWaiting", attempt, path });
    try {
      const value = contenderValue(attempt);
      const lock = await quorate.lock(path, { value, timeoutMs: random.pick([500, 3_000]) });
      recorder.tell({ kind: "lockGranted", attempt, path, token: lock.token });
      onAbort(lock.signal, () => recorder.tell({ kind: "lockLost", attempt, path }));
      const fence: Ownership = { key: path, token: lock.token };
      for (let writes = random.integer(0, 3); writes > 0; writes--) {
        await fencedWrite(context, fence);
        await sleep(random.exponential(100));
        if (!lock.signal.aborted) recorder.tell({ kind: "stillOwned", path, token: lock.token });
      }
      // Sometimes hold the lock until it is lost, to test the loss notification.
      if (random.chance(HOLDS_ON_CHANCE)) await sleepUntil(context, () => lock.signal.aborted);
      // Keep the lock at the end of the run, for the final checks.
      if (ending()) return;
      await lock.release();
      recorder.tell({ kind: "lockReleased", attempt, path });
      // A fenced write after the release must be rejected, regardless of who holds the lock now.
      if (random.chance(0.2)) await fencedWrite(context, fence);
    } catch (error) {
      if (!(error instanceof QuorateError)) throw error;
      recorder.tell({ kind: "lockFailed", attempt, path, code: error.code });
    }
  }
}

async function sleepUntil({ sleep, stopping }: ClientContext, over: () => boolean): Promise<void> {
  while (!over() && !stopping()) await sleep(100);
}

/** Deletes the lock holder's key, as an operator would for a hung client. The holder must be notified. */
async function breakLock({ quorate, recorder }: ClientContext, lockPath: string): Promise<void> {
  try {
    const { nodes } = await quorate.list(lockPath);
    const path = nodes.find(({ entry }) => entry !== undefined)?.path;
    if (path === undefined) return;
    await recorder.call({ f: "delete", path, fence: undefined }, async () => {
      const { revision, deleted } = await quorate.delete(path);
      return { f: "delete", revision, deleted };
    });
  } catch (error) {
    recorder.failed("list", error);
  }
}

/** Sends a put, delete or transaction that takes effect only while the lock is held. */
async function fencedWrite(context: ClientContext, fence: Ownership): Promise<void> {
  const drawn = context.random.next();
  if (drawn < 0.6) await fencedPut(context, fence);
  else if (drawn < 0.8) await fencedDelete(context, fence);
  else await fencedTxn(context, fence);
}

async function fencedDelete({ quorate, recorder }: ClientContext, { key, token }: Ownership): Promise<void> {
  const path = `/f${key}`;
  await recorder.call({ f: "delete", path, fence: { key, token } }, async () => {
    const { revision, deleted } = await quorate.delete(path, { fence: { key, token } });
    return { f: "delete", revision, deleted };
  });
}

async function fencedTxn({ quorate, recorder }: ClientContext, { key, token }: Ownership): Promise<void> {
  const path = `/f${key}`;
  const value = recorder.freshValue();
  const fence = { key, token };
  await recorder.call({ f: "txn", compares: [], reads: [], writes: [{ path, value }], fence }, async () => {
    const { succeeded, revision } = await quorate.txn({ then: [op.put(path, value)] }, { fence });
    return { f: "txn", succeeded, revision, reads: [] };
  });
}

/** Sends a put that takes effect only while the lock or leadership is held. */
export async function fencedPut({ quorate, recorder }: ClientContext, fence: Ownership): Promise<void> {
  const path = `/f${fence.key}`;
  const value = recorder.freshValue();
  await recorder.call({ f: "put", path, value, fence: { key: fence.key, token: fence.token } }, async () => {
    const { revision } = await quorate.put(path, value, { fence });
    return { f: "put", revision, previous: undefined };
  });
}
