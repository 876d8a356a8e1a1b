import { op } from "../../kv/op.ts";
import { sequentialPath } from "../../kv/sequential-path.ts";
import { unlessAborted } from "../../process/timeout.ts";
import { leaveQueue } from "../ownership/departure.ts";
import type { QueueEntry } from "../ownership/lock-queue.ts";
import type { RecipeClient } from "../ownership/recipe-client.ts";

/**
 * Pending cleanups by session and barrier key. Each resolves once the entries of all abandoned calls are
 * deleted.
 */
const withdrawals = new WeakMap<RecipeClient, Map<string, Promise<unknown>>>();

/**
 * Creates a party's entry under a barrier's key. If the signal is aborted, rejects and deletes the entry.
 *
 * Invariant: the entry is created only after the entries of this session's earlier failed calls are deleted.
 * Otherwise a party that retries would count twice, and the round would start with too few parties.
 */
export async function arrive(client: RecipeClient, key: string, signal: AbortSignal): Promise<QueueEntry> {
  signal.throwIfAborted();
  const earlier = withdrawals.get(client)?.get(key);
  if (earlier !== undefined) await unlessAborted(earlier, signal);
  signal.throwIfAborted();
  const then = [op.put(key, "", { sequential: true, lease: "session" })];
  // A party takes no lock, so it overtakes no etcd client. The put has no deadline, as for a lock's entry.
  const entering = client
    .txn({ then, waitsForEtcd: true }, { timeoutMs: Number.POSITIVE_INFINITY, withdraw: signal })
    .then(({ revision: token }) => ({ key, path: sequentialPath(key, token), token }));
  try {
    return await unlessAborted(entering, signal);
  } catch (error) {
    withdraw(client, key, entering);
    throw error;
  }
}

/** Deletes the entry of an abandoned call in the background. */
export function withdraw(client: RecipeClient, key: string, entering: Promise<QueueEntry>): void {
  const pending = withdrawals.get(client) ?? new Map<string, Promise<unknown>>();
  withdrawals.set(client, pending);
  const gone = entering.then(
    (entry) => leaveQueue(client, entry),
    () => undefined,
  );
  const all = Promise.all([pending.get(key), gone]).then(() => {
    if (pending.get(key) === all) pending.delete(key);
  });
  pending.set(key, all);
}
