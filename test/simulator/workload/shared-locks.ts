import { type Lock, type Ownership, type Permit, QuorateError, type WebLock } from "#sdk";
import type { ClientContext } from "./client.ts";

/** The read-write lock under which clients read and write. */
export const readWriteLockPath = "/w/a";
/** The semaphore, and the number of its permits. */
export const semaphorePath = "/s/a";
export const PERMITS = 2;

/** Probability of requesting the write lock, and of requesting a semaphore permit instead of a lock. */
const WRITES_CHANCE = 0.3;
const PERMIT_CHANCE = 0.4;
/**
 * Chance that a client deletes another's entry in the semaphore's queue, as an operator does when a client
 * hangs.
 */
const BREAKS_CHANCE = 0.2;

/** Chance that a client follows the semaphore protocol of the released SDKs. */
const RELEASED_CHANCE = 0.3;
/** Chance that a client requests the read-write lock through the Web Locks interface. */
const WEB_LOCK_CHANCE = 0.4;
const options = { timeoutMs: 3_000 };

/** Acquires read-write locks and semaphore permits, and holds each for a while. */
export async function runSharedLocks(context: ClientContext): Promise<void> {
  const { quorate, recorder, random, thinkMs, stopping, sleep } = context;
  while (!stopping()) {
    await sleep(random.exponential(thinkMs * 2));
    if (stopping()) return;
    if (random.chance(BREAKS_CHANCE)) await evictFirstWaiter(context);
    const drawn = random.next();
    const hold = async (acquiring: Promise<Lock | Permit | undefined>): Promise<void> => {
      try {
        const held = await acquiring;
        if (held === undefined) return;
        recorder.tell({ kind: "sharedGranted", path: held.key, token: held.token });
        await fencedPut(context, held);
        await sleep(random.exponential(300));
        await held.release();
      } catch (error) {
        recorder.failed("sharedLock", error);
      }
    };
    const permit = (): Promise<void> => {
      if (random.chance(RELEASED_CHANCE)) return holdAsReleased(context);
      return hold(
        quorate[random.chance(0.3) ? "trySemaphore" : "semaphore"](semaphorePath, PERMITS, options),
      );
    };
    if (drawn < PERMIT_CHANCE) await Promise.all(Array.from({ length: random.integer(1, 3) }, permit));
    else if (random.chance(WEB_LOCK_CHANCE))
      await holdWebLock(context, drawn < PERMIT_CHANCE + WRITES_CHANCE);
    else if (drawn < PERMIT_CHANCE + WRITES_CHANCE) await hold(quorate.writeLock(readWriteLockPath, options));
    else await hold(quorate.readLock(readWriteLockPath, options));
  }
}

/** Holds the read-write lock through a lock manager, which either does not wait or gives up by a signal. */
async function holdWebLock(context: ClientContext, isExclusive: boolean): Promise<void> {
  const { quorate, recorder, random, sleep } = context;
  const locks = quorate.lockManager("/w");
  const [waited, late] = [new AbortController(), new Error("the lock was not granted in time")];
  const timer = setTimeout(() => waited.abort(late), options.timeoutMs);
  const waiting = random.chance(0.3) ? { ifAvailable: true } : { signal: waited.signal };
  const hold = async (lock: WebLock | null): Promise<void> => {
    if (lock === null) return void (await locks.query());
    recorder.tell({ kind: "sharedGranted", path: lock.key, token: lock.token });
    await fencedPut(context, lock);
    await sleep(random.exponential(300));
  };
  try {
    await locks.request("a", { mode: isExclusive ? "exclusive" : "shared", ...waiting }, hold);
  } catch (error) {
    if (error !== late) recorder.failed("sharedLock", error);
  } finally {
    clearTimeout(timer);
  }
}

/**
 * Holds a permit as the SDKs up to 0.2.0 do: becomes the first waiter, counts only the holders, puts its
 * entry with the fence of the first waiter, and only then leaves the queue.
 */
async function holdAsReleased({ quorate, recorder, random, sleep, stopping }: ClientContext): Promise<void> {
  const holders = `${semaphorePath}/held`;
  try {
    const firstWaiter = await quorate.lock(`${semaphorePath}/turn`, options);
    let path: string;
    try {
      while ((await quorate.list(holders)).nodes.length >= PERMITS) {
        if (firstWaiter.signal.aborted || stopping()) return;
        await sleep(50);
      }
      await sleep(random.exponential(20));
      ({ path } = await quorate.put(holders, "", { sequential: true, lease: "session", fence: firstWaiter }));
    } finally {
      await firstWaiter.release();
    }
    await sleep(random.exponential(300));
    await quorate.delete(path);
  } catch (error) {
    recorder.failed("sharedLock", error);
  }
}

async function evictFirstWaiter({ quorate, recorder }: ClientContext): Promise<void> {
  try {
    const { nodes } = await quorate.list(`${semaphorePath}/turn`, { limit: 1 });
    for (const { path } of nodes) await quorate.delete(path);
  } catch (error) {
    recorder.failed("evictFirstWaiter", error);
  }
}

async function fencedPut({ quorate, recorder }: ClientContext, fence: Ownership): Promise<void> {
  try {
    await quorate.put(`/f${fence.key}`, "held", { fence });
  } catch (error) {
    // A member has a version that does not support shared ownership.
    if (error instanceof QuorateError && error.code === "MEMBERSHIP_REFUSED") return;
    recorder.failed("put", error);
  }
}
