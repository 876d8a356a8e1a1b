import { abortWith, onceAborted } from "../../process/abort-listeners.ts";
import { unlessAborted } from "../../process/timeout.ts";
import { Contender } from "../ownership/contender.ts";
import type { RecipeClient } from "../ownership/recipe-client.ts";
import type { WaitAccount } from "../ownership/wait-account.ts";
import { acquireLaterIfFree } from "./free-locks.ts";

// Acquires several mutexes by waiting for each in key order. The later keys are also requested together with
// the first, and again after each wait, on the condition that they are free. So free keys cost one round trip
// however many they are, and a busy key is held for only one more.
//
// Invariants:
// 1. Each key is acquired by an ordinary contender. So it excludes other holders, rejects other kinds of lock,
//    and removes its entry if it fails, as for a single lock.
// 2. The call joins the queue of the first key at once, and keeps its place in every queue in which it waits.
// 3. A call waits for a key only while it keeps no key that sorts later, so calls cannot deadlock.
// 4. Each contender that acquires its key is either returned or released.

/** What the contenders of one call share. */
export interface JointRequest {
  readonly client: RecipeClient;
  readonly value: string | Uint8Array;
  readonly account: WaitAccount;
  readonly onWait: (() => void) | undefined;
}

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
    let later = Promise.resolve<Contender[]>([]);
    let hasWaited = false;
    const releaseLater = (): void => void later.then((contenders) => contenders.forEach(release));
    const onWait = (): void => {
      // Another client can get the next key between the two requests.
      releaseLater();
      hasWaited = true;
      request.onWait?.();
    };
    try {
      for (let key = sorted[0]; key !== undefined; key = sorted[held.length]) {
        // Unless the call has waited since the last such request, another would fail for the same reason.
        const together = held.length === 0 || hasWaited ? sorted.slice(held.length) : [];
        later = acquireLaterIfFree(request.client, together, request.value, waiting.signal);
        hasWaited = false;
        keep(await waitFor({ ...request, onWait }, key, waiting.signal));
        if (!hasWaited) (await unlessAborted(later, waiting.signal)).forEach(keep);
      }
      waiting.signal.throwIfAborted();
      return held;
    } catch (error) {
      // The releases below also abort `waiting`.
      const wasLost = waiting.signal.aborted && !signal.aborted;
      held.forEach(release);
      releaseLater();
      if (!wasLost) throw error;
    } finally {
      forget();
    }
  }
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
  void contender.finish();
}
