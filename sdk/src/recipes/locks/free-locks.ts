import { Contender } from "../ownership/contender.js";
import { enteredOf, entryOperations, isVacant } from "../ownership/enter-queue.js";
import type { QueueClient } from "../ownership/queue-client.js";
import { exclusiveRules, mutexKind } from "../ownership/queue-rules.js";

// Acquires the later keys of `lockAll` together, if nobody contends for them or for the keys before them.
//
// The transactions require that there is no key at or below those locks. That fails at the first key found,
// whereas any condition that admitted an application's data would have every node read all of it.
// That only spares busy locks the entries that would be taken back. It does not decide who owns a lock: each
// entry is handed to an ordinary contender, which checks the listings of its queue.

/** The keys in one transaction. Each takes three of the 128 operations that a node accepts by default. */
const BATCH_KEYS_MAX = 42;

const rules = { ...exclusiveRules, blocking: false };

/**
 * Acquires the second of the sorted keys and those after it, up to the first that fails. It sends its requests
 * before it returns, and never waits for another client. Never rejects: a wait for the failed key meets the
 * same error, unless it was temporary or concerned the transaction as a whole.
 */
export async function acquireLaterIfFree(
  client: QueueClient,
  sorted: readonly string[],
  value: string | Uint8Array,
  signal: AbortSignal,
): Promise<Contender[]> {
  const batches: Promise<(Contender | undefined)[]>[] = [];
  // The last batch is sent first, so that no batch finds the entries of another among its earlier keys.
  for (let end = sorted.length; end > 1; end -= BATCH_KEYS_MAX) {
    const start = Math.max(1, end - BATCH_KEYS_MAX);
    const batch = { earlier: sorted.slice(0, start), keys: sorted.slice(start, end) };
    batches.unshift(acquireBatch(client, batch, value, signal));
  }
  const tries = (await Promise.all(batches)).flat();
  const acquired = tries.filter((contender) => contender !== undefined);
  const failedAt = tries.indexOf(undefined);
  if (failedAt >= 0) for (const contender of acquired.splice(failedAt)) void contender.finish();
  return acquired;
}

/** Resolves with a contender for each of `keys`, or undefined in its place. */
async function acquireBatch(
  client: QueueClient,
  { earlier, keys }: { readonly earlier: readonly string[]; readonly keys: readonly string[] },
  value: string | Uint8Array,
  signal: AbortSignal,
): Promise<(Contender | undefined)[]> {
  const compares = [...earlier, ...keys].map(isVacant);
  const then = keys.flatMap((key) => entryOperations({ key, value, rules, kind: mutexKind(key) }));
  // As for a single entry, there is no deadline, because an abandoned put could leave entries behind.
  const options = { timeoutMs: Number.POSITIVE_INFINITY, withdraw: signal };
  const outcome = await client.txn({ compares, then }, options).catch(() => undefined);
  if (outcome?.succeeded !== true) return keys.map(() => undefined);
  const perKey = then.length / keys.length;
  return Promise.all(
    keys.map((key, at) => {
      const results = outcome.results.slice(at * perKey, (at + 1) * perKey);
      const entered = enteredOf({ key, rules }, { revision: outcome.revision, results }, false);
      return Contender.acquire(client, key, value, { signal }, { rules, entered }).catch(() => undefined);
    }),
  );
}
