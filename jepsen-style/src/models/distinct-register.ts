import type { Operation } from "./model.js";
import { type Zone, Zones } from "./zones.js";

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
  // The initial value comes first. Arrays of numbers are much faster here than an object for each value.
  const start = Number.NEGATIVE_INFINITY;
  const values = new Map([[initial, 0]]);
  const [writtenFrom, from, to] = [[start], [start], [start]];
  for (const { call, invokedAt, completedAt = Number.POSITIVE_INFINITY } of operations) {
    if (call.f === "read") continue;
    if (call.f === "cas" || values.set(call.value, from.length).size === from.length) return undefined;
    writtenFrom.push(invokedAt);
    from.push(completedAt);
    to.push(invokedAt);
  }
  for (const { call, invokedAt, completedAt } of operations) {
    if (call.f !== "read" || completedAt === undefined) continue;
    const value = values.get(call.value);
    if (value === undefined || completedAt < (writtenFrom[value] ?? start)) return false;
    from[value] = Math.min(from[value] ?? start, completedAt);
    to[value] = Math.max(to[value] ?? start, invokedAt);
  }
  const zones = from.map((first, value): Zone => ({ from: first, to: to[value] ?? start }));
  const held = new Zones(zones);
  return !held.hasOverlap && !zones.some(({ from, to }) => to <= from && held.contains(to, from));
}
