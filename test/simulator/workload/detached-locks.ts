import { type DetachedLock, QuorateError } from "#sdk";
import { contenderValue } from "../invariants/queue-entries.ts";
import { currentWorld } from "../world/world.ts";
import type { ClientContext } from "./client.ts";
import { fencedPut, lockPaths, unbrokenLockPath } from "./locks.ts";

const TTL_MS = 1_500;
/** How long after the start of its last acquisition or renewal a lock must be held, however clocks drift. */
const HELD_MS = 0.8 * TTL_MS;
/** Chance that nobody releases a lock, so that it must expire. */
const ABANDONS_CHANCE = 0.15;

/** A lock on its way to another process. */
interface Handed {
  readonly json: string;
  readonly heldUntilMs: number;
}

/** For each run, the locks that any client may pick up, as from an application's own message queue. */
const handedIn = new WeakMap<object, Handed[]>();

/** Acquires detached locks and passes them on; renews, uses and releases those of other clients. */
export async function runDetachedLocks(context: ClientContext): Promise<void> {
  const { random, thinkMs, stopping, sleep } = context;
  const handed = handedIn.get(currentWorld()) ?? [];
  handedIn.set(currentWorld(), handed);
  while (!stopping()) {
    await sleep(random.exponential(thinkMs * 2));
    if (stopping()) return;
    const received = handed.shift();
    if (received === undefined) handed.push(...(await acquire(context)));
    else await use(context, received);
  }
}

async function acquire({ quorate, recorder, random }: ClientContext): Promise<Handed[]> {
  const path = random.pick([lockPaths[0], unbrokenLockPath]);
  const attempt = recorder.nextAttempt();
  const options = { value: contenderValue(attempt), timeoutMs: 500 };
  const heldUntilMs = recorder.trueMs + HELD_MS;
  recorder.tell({ kind: "lockWaiting", attempt, path });
  try {
    const lock = await (random.chance(0.5)
      ? quorate.lockDetached(path, TTL_MS, options)
      : quorate.tryLockDetached(path, TTL_MS, options));
    if (lock !== undefined) recorder.tell({ kind: "lockGranted", attempt, path, token: lock.token });
    // This client has no further part in the lock.
    recorder.tell({ kind: "lockReleased", attempt, path });
    return lock === undefined ? [] : [{ json: JSON.stringify(lock), heldUntilMs }];
  } catch (error) {
    if (!(error instanceof QuorateError)) throw error;
    recorder.tell({ kind: "lockFailed", attempt, path, code: error.code });
    return [];
  }
}

async function use(context: ClientContext, handed: Handed): Promise<void> {
  const { quorate, recorder, random, sleep } = context;
  const lock: DetachedLock = JSON.parse(handed.json);
  let { heldUntilMs } = handed;
  try {
    for (let renewals = random.integer(0, 2); ; renewals--) {
      await sleep(random.exponential(200));
      if (recorder.trueMs < heldUntilMs)
        recorder.tell({ kind: "stillOwned", path: lock.key, token: lock.token });
      await fencedPut(context, lock);
      if (renewals === 0) break;
      const sentMs = recorder.trueMs;
      await quorate.renewLock(lock);
      heldUntilMs = sentMs + HELD_MS;
    }
    if (random.chance(ABANDONS_CHANCE)) return;
    await quorate.releaseLock(lock);
    await fencedPut(context, lock);
  } catch (error) {
    recorder.failed("detachedLock", error);
  }
}
