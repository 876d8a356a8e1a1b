import type { Contended, Contender } from "./contenders.ts";

/** The locks that each session holds, by lease ID. */
export function heldBy(locks: readonly Contended[]): ReadonlyMap<string, readonly string[]> {
  const held = new Map<string, string[]>();
  for (const { key, contenders } of locks) {
    for (const { entry, isHolding } of contenders) {
      const lease = entry.leaseId;
      if (!isHolding || lease === undefined) continue;
      const others = held.get(lease) ?? [];
      // A session may hold several permits or read locks on the same key.
      if (others.at(-1) !== key) held.set(lease, [...others, key]);
    }
  }
  return held;
}

/** A session that holds one lock and waits for another. */
export interface Wait {
  readonly contender: Contender;
  readonly lock: string;
}

/**
 * Finds deadlocks: cycles of sessions in which each waits for a lock that the next holds. A session that
 * waits for its own lock is not reported, since a program may run concurrent tasks.
 */
export function findDeadlocks(locks: readonly Contended[]): readonly (readonly Wait[])[] {
  const waits = new Map<string, Wait[]>();
  const holders = new Map<string, readonly string[]>();
  for (const { key, contenders } of locks) {
    const leases = contenders.filter(({ isHolding }) => isHolding).map(({ entry }) => entry.leaseId ?? "");
    holders.set(key, leases);
    for (const contender of contenders) {
      const lease = contender.entry.leaseId ?? "";
      if (!contender.isHolding) waits.set(lease, [...(waits.get(lease) ?? []), { contender, lock: key }]);
    }
  }
  const circles: (readonly Wait[])[] = [];
  const done = new Set<string>();
  /** Follows the wait-for edges from `lease`; `way` is the path taken so far. */
  const follow = (lease: string, way: readonly Wait[]): void => {
    const begin = way.findIndex(({ contender }) => contender.entry.leaseId === lease);
    if (begin >= 0 && begin < way.length - 1) circles.push(way.slice(begin));
    if (begin >= 0 || done.has(lease)) return;
    for (const wait of waits.get(lease) ?? []) {
      for (const holder of holders.get(wait.lock) ?? []) follow(holder, [...way, wait]);
    }
    done.add(lease);
  };
  for (const lease of waits.keys()) follow(lease, []);
  return circles;
}
