/** What a run can concentrate on. */
export const allThemes = [
  "everything",
  "elections",
  "staleLeaders",
  "members",
  "moves",
  "watchers",
  "readers",
  "snapshots",
  "sessions",
  "services",
  "sharedWork",
  "leases",
  "queues",
  "coordination",
  "connections",
  "load",
  "pipelines",
  "minorities",
  "largeValues",
  "narrowLinks",
  "identities",
  "history",
  "rights",
  "etcd",
] as const;

export type Theme = (typeof allThemes)[number];
