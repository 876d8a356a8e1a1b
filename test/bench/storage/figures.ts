/** The cases of the storage benchmark. All but the first three share one store. */
export const storageCases = {
  "slow-disk": "three nodes whose syncs take 50 ms longer, at 25 puts/s",
  "stalled-leader": "three nodes; the leader's disk stalls for 3 s",
  sizing: "peak anonymous memory with many small values",
  memory: "anonymous memory of a large store, under churn and after a start",
  restart: "a restart with that store",
  backup: "its physical backup and restore",
  "new-member": "a learner that receives it",
  "cold-reads": "reads of values that are not in the page cache",
} as const;

export type StorageCase = keyof typeof storageCases;

/** The case that measures each row of the table, and the row's title. Lower is better in every row. */
export const figures = {
  slowPutMs: ["slow-disk", "50 ms fsync: median put, ms"],
  slowGetMs: ["slow-disk", "50 ms fsync: median linearizable get, ms"],
  slowKeepAliveMs: ["slow-disk", "50 ms fsync: median keepalive, ms"],
  stallGapMs: ["stalled-leader", "Leader's disk stalls for 3 s: write gap at a follower, ms"],
  manyKeysMiB: ["sizing", "1,000,000 keys of 39 B with values of 8 B: peak anonymous memory, MiB"],
  inlineValuesMiB: ["sizing", "250,000 such keys with values of 1,000 B: peak anonymous memory, MiB"],
  peakMiB: ["memory", "Peak anonymous memory under churn, MiB"],
  startedMiB: ["memory", "Anonymous memory after a start, MiB"],
  restartSeconds: ["restart", "Restart until the first linearizable get, s"],
  restartCpuSeconds: ["restart", "Restart, CPU s"],
  backupCpuSeconds: ["backup", "Physical backup (`snapshot save`), CPU s"],
  restoreCpuSeconds: ["backup", "Physical restore (`snapshot restore`), CPU s"],
  memberCpuSeconds: ["new-member", "New member, CPU s"],
  memberPeakMiB: ["new-member", "New member: peak anonymous memory of either node, MiB"],
  coldGetMs: ["cold-reads", "Cold get: median, ms"],
  coldGetP99Ms: ["cold-reads", "Cold get: p99, ms"],
  coldPageMs: ["cold-reads", "Cold list: median page of 500 keys, ms"],
  besideGetMs: ["cold-reads", "Small get during the cold list: median, ms"],
  besideGetP99Ms: ["cold-reads", "Small get during the cold list: p99, ms"],
  besideKeepAliveP99Ms: ["cold-reads", "Keepalive during the cold list: p99, ms"],
} as const satisfies Readonly<Record<string, readonly [StorageCase, string]>>;

export type Figure = keyof typeof figures;
export type Figures = Partial<Record<Figure, number>>;

/** Runs a measurement if any of `cases` was selected. Records its results, or a note if it fails. */
export type Measure = (cases: readonly StorageCase[], measurement: () => Promise<Figures>) => Promise<void>;
