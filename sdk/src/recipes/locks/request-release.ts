import { readContenders } from "#common/recipes/lock-contenders";
import { detachedRemainingMs } from "#common/recipes/lock-holders";
import { releaseRequestPath } from "#common/recipes/lock-queues";
import { compare } from "../../kv/compare.ts";
import type { Entry } from "../../kv/entry.ts";
import { op } from "../../kv/op.ts";
import type { Leases } from "../../lease/leases.ts";
import type { ReleaseRequestOptions } from "../ownership/options.ts";
import type { RecipeClient } from "../ownership/recipe-client.ts";

type ReleaseRequestClient = Pick<RecipeClient, "list" | "txn"> & Pick<Leases, "leaseStatus">;

/**
 * Asks all owners of a key to release it; see `Quorate.requestRelease`. Invariant: the request reaches only
 * those owners, never their successors.
 */
export async function requestRelease(
  client: ReleaseRequestClient,
  key: string,
  { note = "", ...mutation }: ReleaseRequestOptions,
): Promise<boolean> {
  const { fence: _, ...options } = mutation;
  const { contenders } = await readContenders(client, key, { ...options, keysOnly: true });
  let hasOwner = false;
  const listening: Entry[] = [];
  for (const { state, kind, entry } of contenders) {
    if (state !== "holds") continue;
    const remainingMs = await detachedRemainingMs(entry, () => client.leaseStatus(entry.lease, options));
    if (remainingMs !== undefined) continue;
    hasOwner = true;
    // Skip etcd clients: they neither read nor delete the request key, and later waiters would block on it.
    if (kind !== "etcd") listening.push(entry);
  }
  await Promise.all(
    listening.map(({ path, createRevision, lease }) => {
      // Skip the request if the owner's entry no longer exists.
      const compares = [compare.createRevision(path).equals(createRevision)];
      const then = [op.put(releaseRequestPath(path), note, { lease })];
      return client.txn({ compares, then }, mutation);
    }),
  );
  return hasOwner;
}
