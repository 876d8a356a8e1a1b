import { compare } from "../../kv/compare.ts";
import { op } from "../../kv/op.ts";
import { sequentialPath } from "../../kv/sequential-path.ts";
import { Contender } from "../ownership/contender.ts";
import type { RecipeClient } from "../ownership/recipe-client.ts";

/**
 * Acquires the second of the sorted keys and those after it, if there is no key at or below any of the locks.
 * An entry that is alone below its key holds the lock. This sends its request before it returns, and never
 * waits for another client. Never rejects: a wait for the failed key meets the same error, unless it was
 * temporary or concerned the transaction as a whole.
 *
 * The condition on the first key only spares the others the entries that would be taken back.
 */
export async function acquireLaterIfFree(
  client: RecipeClient,
  sorted: readonly string[],
  value: string | Uint8Array,
  signal: AbortSignal,
): Promise<Contender[]> {
  const later = sorted.slice(1);
  if (later.length === 0) return [];
  const compares = sorted.map((key) => compare.missing(key, { recursive: true }));
  const then = later.map((key) => op.put(key, value, { sequential: true, lease: "session" }));
  // As for a single entry, there is no deadline, because an abandoned put could leave entries behind.
  const options = { timeoutMs: Number.POSITIVE_INFINITY, withdraw: signal };
  const outcome = await client.txn({ compares, then }, options).catch(() => undefined);
  if (outcome?.succeeded !== true) return [];
  const token = outcome.revision;
  const tries = await Promise.all(
    later.map((key) => {
      const entered = { entry: { key, path: sequentialPath(key, token), token }, holdsLock: true };
      return Contender.acquire(client, key, value, { signal }, { entered }).catch(() => undefined);
    }),
  );
  const acquired = tries.filter((contender) => contender !== undefined);
  const failedAt = tries.indexOf(undefined);
  if (failedAt >= 0) for (const contender of acquired.splice(failedAt)) void contender.finish();
  return acquired;
}
