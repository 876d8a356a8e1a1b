import type { LeaseId, Quorate, SavedLease } from "@quorate/sdk";
import { hasCode } from "../../errors/has-code.js";
import { batches } from "../keys/batches.js";
import { bytesOfName } from "../keys/foreign-names.js";
import type { SavedKey } from "./archive.js";

/** Leases that are restored at a time: well below a session's limit of pending requests. */
const LEASES_AT_ONCE = 256;

/** A key of a backup that has a lease. */
export type LeasedKey = Omit<SavedKey, "line">;

/**
 * Restores leases, then their keys, and returns how many of each. It omits a lease whose id another lease has
 * in this cluster, and the keys of such a lease or of one that expires meanwhile.
 */
export async function restoreLeases(
  client: Quorate,
  leases: readonly SavedLease[],
  keys: readonly LeasedKey[],
): Promise<{ readonly leases: number; readonly keys: number }> {
  const restored = new Set<LeaseId>();
  const restore = async (lease: SavedLease): Promise<void> => {
    try {
      await client.restoreLease(lease);
      restored.add(lease.id);
    } catch (error) {
      if (!hasCode(error, "LEASE_EXISTS") && !hasCode(error, "PERMISSION_DENIED")) throw error;
    }
  };
  for (let at = 0; at < leases.length; at += LEASES_AT_ONCE) {
    await Promise.all(leases.slice(at, at + LEASES_AT_ONCE).map(restore));
  }
  let written = 0;
  for (const round of rounds(keys.filter(({ lease }) => restored.has(lease)))) {
    for await (const batch of batches(round)) written += await put(client, batch);
  }
  return { leases: restored.size, keys: written };
}

/**
 * Divides keys into rounds that are written one after the other.
 *
 * Invariant: the keys of different leases in one directory keep the order of their create revisions. etcd's
 * locks and elections belong to the oldest key, so another order would give a waiter the lock of a holder
 * whose lease is alive.
 */
export function rounds(keys: readonly LeasedKey[]): LeasedKey[][] {
  const all: LeasedKey[][] = [];
  const newest = new Map<string, { readonly lease: LeaseId; readonly round: number }>();
  for (const key of keys.toSorted((a, b) => a.createRevision - b.createRevision)) {
    const bytes = bytesOfName(key.key).toString("latin1");
    const directory = bytes.slice(0, bytes.lastIndexOf("/") + 1);
    const before = newest.get(directory);
    const round = before === undefined ? 0 : before.round + (before.lease === key.lease ? 0 : 1);
    newest.set(directory, { lease: key.lease, round });
    all[round] ??= [];
    all[round].push(key);
  }
  return all;
}

/** Returns how many of the keys were written: all whose lease has not expired. */
async function put(client: Quorate, keys: readonly LeasedKey[]): Promise<number> {
  const { op } = await import("@quorate/sdk");
  try {
    await client.txn({ then: keys.map(({ key, value, lease }) => op.put(key, value, { lease })) });
    return keys.length;
  } catch (error) {
    if (!hasCode(error, "LEASE_NOT_FOUND")) throw error;
    if (keys.length === 1) return 0;
    const counts = await Promise.all(keys.map((key) => put(client, [key])));
    return counts.reduce((sum, count) => sum + count, 0);
  }
}
