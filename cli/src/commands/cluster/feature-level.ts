import { featureLevelMembers, outdatedMembers } from "@quorate/common/health/membership";
import type { Member, Quorate } from "@quorate/sdk";

/**
 * The features that each level added. The log contains their entries only once every member can read them.
 */
export const features: readonly { readonly level: number; readonly feature: string }[] = [
  {
    level: 2,
    feature: "quotas, the same limits on all nodes, and leases that expire despite leader changes",
  },
  { level: 3, feature: "`member update`, which changes a member's address" },
  { level: 4, feature: "history IDs, by which clients detect a cluster that lost its data" },
  { level: 5, feature: "shared locks, and puts that are rejected before disks are full" },
  { level: 6, feature: "users, roles and tokens" },
  { level: 7, feature: "`backup restore` that continues above the backup's revision" },
  { level: 8, feature: "the author of each version of a key, and `auth regain`" },
  { level: 9, feature: "`--zone`, `--leader-priority` and `--promotion` of the server" },
  { level: 10, feature: "session secrets, which protect a session from other clients" },
  { level: 11, feature: "permissions on part of a directory, for etcd clients" },
  { level: 12, feature: "values over 1 MiB, and taking messages from a queue whose quota is used up" },
  {
    level: 13,
    feature: "one lock queue for both APIs, lease IDs that never repeat, and restoring leases from a backup",
  },
];

/** The levels of features that some commands do without on an older cluster. */
export const featureLevels = { users: 6, raisedRevisions: 7, restoredLeases: 13, imports: 13 } as const;

/** The feature level of a cluster, and what keeps it from rising. */
export interface FeatureLevel {
  /** The highest level that all members support; 0 while a voter has not reported its own. */
  readonly level: number;
  /** The highest level that any member supports. */
  readonly newest: number;
  /** Names of the members that do not support that level. */
  readonly heldBackBy: readonly string[];
  /** The features that have to wait for them. */
  readonly waiting: typeof features;
}

/** Computes the feature level from the levels that the members report. */
export function featureLevelOf(members: readonly Member[]): FeatureLevel {
  const levels = featureLevelMembers(members).map(({ format }) => format);
  const [level, newest] = [Math.min(...levels), Math.max(...levels)];
  return {
    level,
    newest,
    heldBackBy: outdatedMembers(members).map(({ name }) => name),
    waiting: features.filter((each) => each.level > level && each.level <= newest),
  };
}

/**
 * Whether a cluster has a feature. One whose members have not reported their level yet is taken for a new
 * one.
 */
export async function hasFeature(client: Quorate, feature: keyof typeof featureLevels): Promise<boolean> {
  const { level } = featureLevelOf(await client.members());
  return level === 0 || level >= featureLevels[feature];
}
