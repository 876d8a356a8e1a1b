import { activityOf, combined, type LoadCounts, noLoad } from "#common/load-counts";
import type { NodeReport } from "#sdk";

/** The load that one application of a user, or one host without a name, puts on the cluster. */
export interface ApplicationActivity {
  /** Null if its clients report no name. */
  readonly application: string | null;
  readonly user: string | null;
  /** The IP address of one of its latest calls. Null in the row for the calls that no node attributes. */
  readonly host: string | null;
  readonly readsPerSecond: number;
  readonly writesPerSecond: number;
  readonly receivedBytesPerSecond: number;
  readonly sentBytesPerSecond: number;
}

/** Two reports of a node. */
export interface ReportPair {
  readonly before: NodeReport;
  readonly now: NodeReport;
}

type Names = Pick<ApplicationActivity, "application" | "user" | "host">;

const unattributed: Names = { application: null, user: null, host: null };

/** Adds up the load between the reports of each node, by application. The busiest comes first. */
export function applicationsOf(pairs: readonly ReportPair[], seconds: number): ApplicationActivity[] {
  const sums = new Map<string, Names & LoadCounts>();
  for (const [names, counts] of pairs.flatMap(loadBetween)) {
    if (activityOf(counts) <= 0) continue;
    const key = JSON.stringify([names.user, names.application, names.application === null && names.host]);
    sums.set(key, { ...names, ...combined(sums.get(key) ?? noLoad, 1, counts) });
  }
  const rate = (count: number): number => Math.round((10 * count) / seconds) / 10;
  return [...sums.values()]
    .sort((a, b) => activityOf(b) - activityOf(a))
    .map(({ reads, writes, receivedBytes, sentBytes, ...names }) => ({
      ...names,
      readsPerSecond: rate(reads),
      writesPerSecond: rate(writes),
      receivedBytesPerSecond: rate(receivedBytes),
      sentBytesPerSecond: rate(sentBytes),
    }));
}

function loadBetween({ before, now }: ReportPair): (readonly [Names, LoadCounts])[] {
  if (now.load === undefined) return [];
  // Counters reset when the node restarts.
  const earlier = before.uptimeMs <= now.uptimeMs ? before.load : undefined;
  const earlierById = new Map(earlier?.sources.map((source) => [source.id, source]));
  const known = now.load.sources.map((source) => {
    const names = { application: source.application || null, user: source.user || null, host: source.host };
    return [names, combined(source, -1, earlierById.get(source.id) ?? noLoad)] as const;
  });
  const all = combined(now.load.total, -1, earlier?.total ?? noLoad);
  const rest = known.reduce((left, [, counts]) => combined(left, -1, counts), all);
  return [...known, [unattributed, rest]];
}
