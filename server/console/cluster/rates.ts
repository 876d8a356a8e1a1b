import { type Member, numberOf } from "../api/messages.ts";

/** The counters of one node since it started. */
interface Counters {
  readonly operations: number;
  /** A histogram of latencies: counts for ascending bounds, in microseconds. */
  readonly boundsUs: readonly number[];
  readonly counts: readonly number[];
}

/** The counters of the nodes that reported, by name. */
export interface Totals {
  readonly atMs: number;
  readonly nodes: ReadonlyMap<string, Counters>;
}

/** The load in an interval. A field is undefined if nothing was measured. */
export interface Rate {
  readonly perSecond: number | undefined;
  readonly p99Ms: number | undefined;
}

export function totalsOf(members: readonly Member[], atMs: number): Totals {
  const nodes = new Map<string, Counters>();
  for (const { name, report } of members) {
    if (report === undefined) continue;
    let operations = 0;
    let boundsUs: readonly number[] = [];
    const counts: number[] = [];
    for (const { count, durations } of report.operations ?? []) {
      operations += numberOf(count);
      boundsUs = durations?.boundsUs?.map(Number) ?? boundsUs;
      for (const [at, each] of (durations?.counts ?? []).entries())
        counts[at] = (counts[at] ?? 0) + Number(each);
    }
    nodes.set(name, { operations, boundsUs, counts });
  }
  return { atMs, nodes };
}

/**
 * Computes the load between two samples. Counts only nodes that appear in both and did not restart in
 * between.
 */
export function rateBetween(before: Totals, after: Totals): Rate {
  let operations: number | undefined;
  let boundsUs: readonly number[] = [];
  const counts: number[] = [];
  for (const [name, now] of after.nodes) {
    const earlier = before.nodes.get(name);
    if (earlier === undefined || now.operations < earlier.operations) continue;
    operations = (operations ?? 0) + now.operations - earlier.operations;
    if (now.boundsUs.length > 0) boundsUs = now.boundsUs;
    for (const [at, count] of now.counts.entries()) {
      counts[at] = (counts[at] ?? 0) + Math.max(0, count - (earlier.counts[at] ?? 0));
    }
  }
  const seconds = Math.max(0.001, (after.atMs - before.atMs) / 1_000);
  return {
    perSecond: operations === undefined ? undefined : operations / seconds,
    p99Ms: p99Ms(boundsUs, counts),
  };
}

function p99Ms(boundsUs: readonly number[], counts: readonly number[]): number | undefined {
  const all = counts.reduce((sum, count) => sum + count, 0);
  let reached = 0;
  for (const [at, count] of counts.entries()) {
    reached += count;
    if (all > 0 && reached >= all * 0.99) return (boundsUs[at] ?? boundsUs.at(-1) ?? 0) / 1_000;
  }
  return undefined;
}
