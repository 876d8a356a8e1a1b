/** Workloads that any run may have. */
export const workloadKinds = ["registers", "strings", "watches", "locks", "leases", "elections"] as const;

/** Workloads that are selected independently, each with the fraction of runs that include it. */
export const rareWorkloads = {
  sentinels: 0.2,
  sharedLocks: 0.2,
  copies: 0.3,
  probes: 0.2,
  expiringKeys: 0.3,
} as const;

/** Workloads that continue across session expiries. */
const lastingKinds = ["services", "partitions", "messages", "jobs", "probes"] as const;

export type LastingKind = (typeof lastingKinds)[number];

/** Workloads used only by specific themes. */
const themedWorkloads = [
  "bursts",
  "pipelines",
  "load",
  "transactions",
  "rounds",
  "scopedLocks",
  "detachedLocks",
  "etcdRegisters",
  "etcdWatches",
  "etcdLeases",
  "etcdLocks",
  "etcdElections",
] as const;

/**
 * Bursts and load occur only in their own themes: continuous puts by several clients would overwhelm the
 * slowest disks and processes of other runs, and exceed the fault-free latency bounds. Services are
 * restricted too, because they cannot register when the store is full.
 */
export type WorkloadKind =
  | (typeof workloadKinds)[number]
  | keyof typeof rareWorkloads
  | (typeof themedWorkloads)[number]
  | LastingKind;

export const allWorkloads: readonly string[] = [
  ...new Set([...workloadKinds, ...Object.keys(rareWorkloads), ...themedWorkloads, ...lastingKinds]),
];
