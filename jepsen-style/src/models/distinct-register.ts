import type { Operation } from "./model.ts";
import { type Zone, Zones } from "./zones.ts";

type Call = { readonly f: "read" | "write"; readonly value: string } | { readonly f: "cas" };

/**
 * Decides in O(n log n) whether a register's history is linearizable; undefined if it has a compare-and-swap,
 * or writes a value twice (Gibbons and Korach, 1997).
 *
 * The zone of a value runs from the first completion to the last invocation among its write and its reads.
 * The register must hold the value throughout, so zones must not overlap. If a zone runs backwards, the value
 * needs only one moment in it, outside all other zones.
 */
export function decideRegister(operations: readonly Operation<Call>[], initial: string): boolean | undefined {
  const start = Number.NEGATIVE_INFINITY;
  const values = new Map<string, Zone & { readonly writtenFrom: number }>();
  values.set(initial, { writtenFrom: start, from: start, to: start });
  for (const { call, invokedAt, completedAt = Number.POSITIVE_INFINITY } of operations) {
    if (call.f === "read") continue;
    if (call.f === "cas" || values.has(call.value)) return undefined;
    values.set(call.value, { writtenFrom: invokedAt, from: completedAt, to: invokedAt });
  }
  for (const { call, invokedAt, completedAt } of operations) {
    if (call.f !== "read" || completedAt === undefined) continue;
    const zone = values.get(call.value);
    if (zone === undefined || completedAt < zone.writtenFrom) return false;
    zone.from = Math.min(zone.from, completedAt);
    zone.to = Math.max(zone.to, invokedAt);
  }
  const zones = [...values.values()];
  const held = new Zones(zones);
  return !held.hasOverlap && !zones.some(({ from, to }) => to <= from && held.contains(to, from));
}
