import type { ClientInfo, SetMember } from "./command.ts";
import type { Change, ImageChange, ValueSummary } from "./keys/entry.ts";
import type { LeaseId } from "./leases/lease-id.ts";
import type { Result } from "./results/result.ts";
import type { Limits } from "./space/agreed-limits.ts";
import type { Quota } from "./space/quota.ts";

/** The scalar fields of a state. */
export interface StateMeta {
  /** Index and term of the last applied log entry. */
  readonly appliedIndex: number;
  readonly appliedTerm: number;
  readonly revision: number;
  readonly compactedRevision: number;
  /** Sequence number of the last change. */
  readonly lastSeq: number;
  readonly nextLeaseId: number;
  /** Index of the log entry that holds the cluster's configuration, 0 for none yet. */
  readonly configurationIndex: number;
  /** That configuration, encoded; empty for none yet. The state machine stores it without reading it. */
  readonly configuration: Uint8Array;
  /** StateMachine.hash. */
  readonly hash: string;
  /** Absent in a state that release 0.7.0 can read. */
  readonly extension?: MetaExtension;
}

/** The scalar fields that feature level 16 added. */
export interface MetaExtension {
  /** See `ElapsedTime`. */
  readonly elapsedMs: number;
  readonly termStartMs: number;
  /** See `Predecessors`. */
  readonly continues: readonly string[];
}

/** A saved lease, with its retained results if it is a session. */
export interface LeaseImage {
  readonly id: LeaseId;
  readonly ttlMs: number;
  /** Index of the log entry that granted it. */
  readonly grantedIndex: number;
  /**
   * The checkpointed remaining time in milliseconds, which a new leader uses instead of the full TTL; 0 for
   * none.
   */
  readonly remainingMs: number;
  /** See `LeaseInfo`. */
  readonly deadlineMs?: number | undefined;
  /** Name of the user who was granted it; "" for a call without credentials. */
  readonly owner: string;
  /** The hash of the session's secret; "" for none. */
  readonly secretHash: string;
  /** See Grant. */
  readonly isShared?: true | undefined;
  /** See Grant. */
  readonly client?: ClientInfo | undefined;
  readonly session: SessionImage | undefined;
}

export interface SessionImage {
  readonly lowestPending: number;
  /** The session's retained results, with their sequence numbers. */
  readonly results: readonly (readonly [number, Result])[];
  /**
   * Only in a delta: the number of further results, which an earlier delta stored. They are the stored ones
   * from `lowestPending` on.
   */
  readonly olderResults?: number;
}

/** Applies a delta to leases that are stored in memory. */
export function applyLeases(stored: Map<LeaseId, LeaseImage>, { leases, leasesRemoved }: StateDelta): void {
  for (const id of leasesRemoved) stored.delete(id);
  for (const lease of leases) stored.set(lease.id, mergedLease(stored.get(lease.id), lease));
}

function mergedLease(stored: LeaseImage | undefined, changed: LeaseImage): LeaseImage {
  if (changed.session?.olderResults === undefined) return changed;
  const { lowestPending, results } = changed.session;
  const older = stored?.session?.results.filter(([sequence]) => sequence >= lowestPending) ?? [];
  return { ...changed, session: { lowestPending, results: [...older, ...results] } };
}

export type { ImageChange, ValueSummary };

/** A complete state, as stored on disk or in a snapshot. */
export interface StateImage {
  readonly meta: StateMeta;
  /** Every retained change, in seq order. Iterated once. */
  readonly changes: Iterable<ImageChange>;
  readonly leases: Iterable<LeaseImage>;
  readonly members: Iterable<SetMember>;
  readonly quotas: Iterable<Quota>;
  /** The cluster-wide limits; undefined if they were never set. */
  readonly limits: Limits | undefined;
  /** The history ID, or undefined if none has been assigned. */
  readonly historyId: string | undefined;
}

/**
 * A summary of the expected contents, with which the storage can detect missing rows without loading the
 * state.
 */
export interface Inventory {
  /** The number of retained changes. */
  readonly changes: number;
  readonly leases: number;
  /** See `hashOfSettings`. */
  readonly settingsHash: string;
}

/** The changes to the state since the previous delta. Apply the fields atomically, in the order listed. */
export interface StateDelta {
  /** New changes, in seq order. */
  readonly changes: readonly Change[];
  /** Seqs of changes that are no longer needed; some may be among the new ones. */
  readonly forgotten: readonly number[];
  /** Ids of leases that ended. An id may have been granted again, and is then also in `leases`. */
  readonly leasesRemoved: readonly LeaseId[];
  /** Leases that are new or changed. A session has only its new results: see {@link applyLeases}. */
  readonly leases: readonly LeaseImage[];
  /** All members. Present only if any of them changed. */
  readonly members: readonly SetMember[] | undefined;
  /** All quotas. Present only if one was set or removed. */
  readonly quotas: readonly Quota[] | undefined;
  /** The limits. Present only if they were set in this delta. */
  readonly limits: Limits | undefined;
  /** The history ID. Present only if it was assigned in this delta. */
  readonly historyId: string | undefined;
  readonly inventory: Inventory;
  readonly meta: StateMeta;
}
