import { abortWith, onceAborted } from "../../process/abort-listeners.js";
import { Contender } from "../ownership/contender.js";
import type { QueueClient } from "../ownership/queue-client.js";
import { exclusiveRules } from "../ownership/queue-rules.js";
import type { WaitAccount } from "../ownership/wait-account.js";

// Acquires several mutexes. It tries all of the missing keys at once, keeps those that sort before the first
// busy one, and waits for that one. Each try is a transaction of its own, and the session sends them together,
// so free keys cost one round trip however many they are.
//
// Invariants:
// 1. Each key is acquired by an ordinary contender. So it excludes other holders, rejects other kinds of lock,
//    and removes its entry if it fails, as for a single lock.
// 2. A call waits for a key only while it keeps no key that sorts later, so calls cannot deadlock.
// 3. Each contender that acquires its key is either returned or released.

/** What the contenders of one call share. */
export interface JointRequest {
  readonly client: QueueClient;
  readonly value: string | Uint8Array;
  readonly account: WaitAccount;
  readonly onWait: (() => void) | undefined;
}

const tryingRules = { ...exclusiveRules, blocking: false };

/** Resolves with a contender for each key, in key order. Starts over if it loses one while it waits. */
export async function acquireInOrder(
  request: JointRequest,
  keys: readonly string[],
  signal: AbortSignal,
): Promise<Contender[]> {
  const sorted = keys.toSorted();
  for (;;) {
    const held: Contender[] = [];
    const waiting = new AbortController();
    const forget = abortWith(waiting, [signal]);
    const keep = (contender: Contender): void => {
      held.push(contender);
      onceAborted(contender.signal, () => waiting.abort(contender.signal.reason));
    };
    try {
      while (held.length < sorted.length) {
        const missing = sorted.slice(held.length);
        // A single key gains nothing from a try.
        if (missing.length > 1) (await acquireFree(request, missing, waiting.signal)).forEach(keep);
        waiting.signal.throwIfAborted();
        const busy = sorted[held.length];
        if (busy !== undefined) keep(await waitFor(request, busy, waiting.signal));
      }
      waiting.signal.throwIfAborted();
      return held;
    } catch (error) {
      // The releases below also abort `waiting`.
      const wasLost = waiting.signal.aborted && !signal.aborted;
      held.forEach(release);
      if (!wasLost) throw error;
    } finally {
      forget();
    }
  }
}

/**
 * Acquires the keys up to the first that fails, without waiting for another client. Never rejects: the wait
 * for that key meets the same error, unless it was temporary.
 */
async function acquireFree(
  { client, value, account }: JointRequest,
  keys: readonly string[],
  signal: AbortSignal,
): Promise<Contender[]> {
  const tries = await Promise.allSettled(
    keys.map((key, at) => {
      const listeners = at === 0 ? { onQueued: account.request(key, [key]) } : undefined;
      return Contender.acquire(client, key, value, { signal }, { rules: tryingRules, listeners });
    }),
  );
  const acquired = tries.flatMap((each) => (each.status === "fulfilled" ? [each.value] : []));
  const failedAt = tries.findIndex(({ status }) => status === "rejected");
  if (failedAt >= 0) acquired.splice(failedAt).forEach(release);
  return acquired;
}

function waitFor(
  { client, value, account, onWait }: JointRequest,
  key: string,
  signal: AbortSignal,
): Promise<Contender> {
  const listeners = { onQueued: account.request(key, [key]) };
  return Contender.acquire(client, key, value, { signal, onWait }, { listeners });
}

/** A release that times out continues in the background. */
function release(contender: Contender): void {
  contender.release().catch(() => undefined);
}
