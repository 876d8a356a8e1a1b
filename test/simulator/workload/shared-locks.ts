import { type Ownership, QuorateError } from "@quorate/sdk";
import type { ClientContext } from "./client.js";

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

/** Acquires read-write locks and semaphore permits, and holds each for a while. */
export async function runSharedLocks(context: ClientContext): Promise<void> {
  const { quorate, recorder, random, thinkMs, stopping, sleep } = context;
  const options = { timeoutMs: 3_000 };
  while (!stopping()) {
    await sleep(random.exponential(thinkMs * 2));
    if (stopping()) return;
    if (random.chance(BREAKS_CHANCE)) await breakTurn(context);
    try {
      const drawn = random.next();
      const held = await (drawn < PERMIT_CHANCE
        ? quorate.semaphore(semaphorePath, PERMITS, options)
        : drawn < PERMIT_CHANCE + WRITES_CHANCE
          ? quorate.writeLock(readWriteLockPath, options)
          : quorate.readLock(readWriteLockPath, options));
      recorder.tell({ kind: "sharedGranted", path: held.key, token: held.token });
      await fencedPut(context, held);
      await sleep(random.exponential(300));
      await held.release();
    } catch (error) {
      recorder.failed("sharedLock", error);
    }
  }
}

async function breakTurn({ quorate, recorder }: ClientContext): Promise<void> {
  try {
    const { nodes } = await quorate.list(`${semaphorePath}/turn`, { limit: 1 });
    for (const { path } of nodes) await quorate.delete(path);
  } catch (error) {
    recorder.failed("breakTurn", error);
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
