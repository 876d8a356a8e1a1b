/**
 * The features that a cluster may use only once all members support them. Each member announces the highest
 * level that it supports, and the format number of a log batch is the highest level that the batch uses.
 * Released levels never change.
 */
const features = {
  quotas: { level: 2, enables: "quotas" },
  agreedLimits: { level: 2, enables: "the same limits on all nodes" },
  leaseCheckpoints: { level: 2, enables: "leases that expire despite leader changes" },
  stateComparison: { level: 2, enables: "comparing the state between nodes" },
  addressChanges: { level: 3, enables: "changing a member's peer address" },
  historyId: { level: 4, enables: "history IDs, by which clients detect a cluster that lost its data" },
  queuedFences: { level: 5, enables: "shared locks" },
  lowSpaceReports: { level: 5, enables: "rejecting puts before disks or memory are full" },
  users: { level: 6, enables: "users, roles and tokens" },
  raisedRevisions: { level: 7, enables: "restores that continue above the backup's revision" },
  authors: { level: 8, enables: "the author of each change" },
  operatorAccess: { level: 8, enables: "`quorate auth regain`" },
  placement: { level: 9, enables: "zones, leader priorities and automatic promotion" },
  sessionSecrets: { level: 10, enables: "session secrets, which protect a session from other clients" },
  partialRanges: { level: 11, enables: "permissions for key ranges within a directory" },
  valuesOver1MiB: { level: 12, enables: "values over 1 MiB" },
  quotaReserve: { level: 12, enables: "draining a queue whose quota is full" },
  sharedLockQueue: { level: 13, enables: "one lock queue for SDK and etcd clients" },
  leaseIds: {
    level: 13,
    enables: "lease IDs that never repeat, and any 64-bit lease ID instead of 1 to 2^52",
  },
  restoredLeases: { level: 13, enables: "restoring leases from a backup" },
  requestLimits: { level: 13, enables: "configurable request limits, taken from the leader" },
  pastReadLimit: { level: 13, enables: "a limit on what a transaction reads at past revisions" },
  clientInfo: { level: 13, enables: "the host, PID and application of sessions" },
  alarms: { level: 13, enables: "raising alarms" },
  etcdAuth: { level: 13, enables: "etcd's range permissions, root role and shared leases" },
  imports: { level: 13, enables: "imports that preserve revisions" },
  valueTable: { level: 13, enables: "state format 9" },
  recordedLevel: { level: 14, enables: "rejecting nodes that are too old before they join" },
  stableLockQueue: {
    level: 14,
    enables: "lock queue entries that keep their place when their lease changes",
  },
  writeOrder: {
    level: 14,
    enables: "the writes of a session keep their order through rejections, reconnects and leader changes",
  },
  valueReadLimits: { level: 14, enables: "limits on the stored values that a transaction compares or keeps" },
  acknowledgements: { level: 15, enables: "releasing the results that idle sessions retain" },
} as const;

/** A feature that requires a feature level. */
export type Feature = keyof typeof features;

/** Returns the minimum feature level that provides `feature`. */
export function levelOf(feature: Feature): number {
  return features[feature].level;
}

/** The newest feature level that this version supports. */
export const NEWEST_LEVEL = Math.max(...Object.values(features).map(({ level }) => level));

/** A human-readable description of the features that a level adds. */
export interface LevelDescription {
  readonly level: number;
  readonly feature: string;
}

/** Describes the levels above 1, lowest first. */
export function describeLevels(): LevelDescription[] {
  const all = Object.values(features);
  return [...new Set(all.map(({ level }) => level))].map((level) => ({
    level,
    feature: all.flatMap((each) => (each.level === level ? [each.enables] : [])).join("; "),
  }));
}
