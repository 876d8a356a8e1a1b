import type { Entry } from "./keys/entry.ts";
import type { Key } from "./keys/key.ts";
import type { Value } from "./keys/value.ts";
import type { LeaseId } from "./leases/lease-id.ts";
import type { Limits } from "./space/agreed-limits.ts";
import type { Quota } from "./space/quota.ts";

/** When the leader appended a log entry, in milliseconds. */
export interface Stamp {
  /** Unix time. It is only recorded with the changes: nothing is decided by it. */
  readonly timeMs: number;
  /** How long it had been the leader of its term, on its monotonic clock. */
  readonly ledMs: number;
}

/** A mutation as it is stored in the log and applied by the state machine. */
export interface Command {
  /** The session it belongs to, 0 for none. */
  readonly sessionId: number;
  /**
   * Name of the user who made the call; "" or undefined for a call without credentials, and for the cluster's
   * own commands.
   */
  readonly user?: string | undefined;
  /**
   * Whether to record `user` with the command's changes while authentication is on. Stored entries may
   * lack it.
   */
  readonly attributed?: true | undefined;
  /**
   * Whether the command comes from an operator with access to a node's machine, who needs no rights. Clients
   * cannot set this: nodes create such commands from what they find in their own data directory.
   */
  readonly byOperator?: true | undefined;
  /** The command's sequence number in its session, starting at 1. It is 0 outside a session. */
  readonly sequence: number;
  /** The session no longer waits for results below this sequence. */
  readonly lowestPending: number;
  /**
   * The sequence number of the mutation that must be executed before this one, or 0. Undefined for an
   * unordered mutation. See `leases/write-order.ts`.
   */
  readonly after?: number | undefined;
  /** The lock or election that must be held for the command to apply. */
  readonly fence: Fence | undefined;
  readonly body: CommandBody;
}

/**
 * Asserts that the lock or election at `key` is held with `token`, the create revision of the holder's entry.
 */
export interface Fence {
  readonly key: Key;
  readonly token: number;
  /**
   * The rule that determines which key below `key` owns the lock. A command carries the newest rule that all
   * members support, so that every node applies the same one.
   */
  readonly owner: OwnerRule;
  /** Further locks that must be held too. They have no `others` of their own. */
  readonly others?: readonly Fence[] | undefined;
}

/** How an entry contends for its lock. `permits` is 0 unless that is a semaphore. */
export interface LockMode {
  readonly kind: "mutex" | "read" | "write" | "semaphore";
  readonly permits: number;
}

/**
 * `firstContender`: the oldest entry of the queue, which consists of the sequential entries and the entries
 * of etcd clients directly below the key. `firstQueued`: the oldest sequential entry. `anyQueued`: any
 * sequential entry, for shared ownership. `firstBelow`: the first key below, whatever it is.
 */
export type OwnerRule = "firstContender" | "firstQueued" | "anyQueued" | "firstBelow";

export type CommandBody =
  | Put
  | DeleteRange
  | Txn
  | Grant
  | Revoke
  | Expire
  | Checkpoint
  | Compact
  | SetMember
  | SetQuota
  | SetLimits
  | SetAlarm
  | SetHistoryId
  | Acknowledge
  | Import
  | Raise;

/**
 * A range of keys: only `key` if `end` is undefined, everything from `key` on if it is "", otherwise key <= k
 * < end. An end at or before `key` selects nothing.
 */
export interface KeyRange {
  readonly key: Key;
  readonly end: Key | undefined;
}

export interface Put {
  readonly kind: "put";
  readonly key: Key;
  readonly value: Value;
  /** The lease to attach the key to. With 0, the key is detached from any previous lease. */
  readonly lease: LeaseId;
  /** Write `key`/NNNNNNNNNNNNNNNN instead, the number being this change's revision. */
  readonly sequential: boolean;
  readonly returnPrevious: boolean;
  readonly ignoreValue: boolean;
  readonly ignoreLease: boolean;
  /**
   * With `sequential`: reject the put while an etcd client holds or waits for the lock at `key`. Set for
   * native clients that ignore etcd clients' queue entries.
   */
  readonly unlessEtcdQueued?: true | undefined;
  /** Attach the key to a new lease with this TTL, which ends with its keys. `lease` is then 0. */
  readonly ttlMs?: number | undefined;
  /** With `sequential`: the key is a contender's entry, and `key` its queue. Never in a transaction. */
  readonly lock?: (LockMode & { readonly onlyIfFree: boolean }) | undefined;
}

export interface DeleteRange extends KeyRange {
  readonly kind: "delete";
  /** Also delete the subtree `key`/...; only with `end` undefined. */
  readonly subtree: boolean;
  readonly returnPrevious: boolean;
}

/** A read, inside a transaction or on its own. */
export interface Range extends KeyRange {
  readonly kind: "range";
  /** Maximum number of entries, 0 for no limit. */
  readonly limit: number;
  /** The revision to read at; 0 for the current one. */
  readonly revision: number;
  readonly keysOnly: boolean;
  readonly countOnly: boolean;
  /**
   * Do not count entries past the limit; `count` is then the number returned. At a past revision, counting
   * walks the whole range. Never in the log.
   */
  readonly uncounted?: true;
  /** Set by the state machine on a read of children that is not part of a log entry. */
  readonly isUnlogged?: true;
  /**
   * Only for reads outside the log: load large values lazily. They must be accessed before the state changes.
   */
  readonly defersValues?: true;
  /**
   * Ends the page once its keys and values exceed this many bytes, or earlier if values are read from
   * storage. Never set in log entries.
   */
  readonly bytesMax?: number;
  /**
   * Return the direct children of a directory. This field is then "<directory>/", `end` is "<directory>0"
   * (for the root "/" and "0"), and `key` is "<directory>/" or, to continue after a page, the last child's
   * key and a zero byte.
   */
  readonly childrenOf: Key | undefined;
}

export interface Txn {
  readonly kind: "txn";
  readonly compares: readonly Compare[];
  readonly then: readonly TxnOperation[];
  readonly otherwise: readonly TxnOperation[];
  /**
   * Whether a transaction that puts only empty values may exceed quotas and the space limit by a small
   * reserve. Ignored in nested transactions.
   */
  readonly usesReserve?: true | undefined;
  /**
   * Whether to reject the transaction if it reads more than `TXN_PAST_BYTES_MAX` at past revisions. Stored
   * entries may lack it. Ignored in nested transactions.
   */
  readonly limitsPastReads?: true | undefined;
  /**
   * Whether to reject the transaction if it exceeds `TXN_COMPARED_BYTES_MAX` or `TXN_KEPT_BYTES_MAX`.
   * Stored entries may lack it. Ignored in nested transactions.
   */
  readonly limitsValueReads?: true | undefined;
}

export type TxnOperation = Range | Put | DeleteRange | Txn;

export type Relation = "equal" | "notEqual" | "less" | "greater";

/**
 * A comparison, which succeeds if it holds for every existing key in its range. If no key exists, it is
 * evaluated against a missing key, whose numeric fields are 0 and which fails every value comparison.
 */
export interface Compare extends KeyRange {
  /** Also compare the keys below `key`. Requires `end` to be undefined. */
  readonly subtree: boolean;
  readonly relation: Relation;
  readonly target:
    | { readonly kind: "version" | "createRevision" | "modRevision"; readonly number: number }
    | { readonly kind: "lease"; readonly number: LeaseId }
    | { readonly kind: "value"; readonly value: Uint8Array };
}

export interface Grant {
  readonly kind: "grant";
  readonly ttlMs: number;
  /** The requested id, 0 to let the state machine choose. */
  readonly lease: LeaseId;
  readonly session: boolean;
  /** For a session: the hash of its secret; absent if it has none. */
  readonly secretHash?: string;
  /** For a session: the process that opened it; absent if it sent no description. */
  readonly client?: ClientInfo;
  /**
   * For a lease that is not a session: whether permissions on its keys decide who may use it, as in etcd,
   * instead of its owner.
   */
  readonly isShared?: true;
  /** A random starting point for generated lease IDs. Ignored if the cluster already has one. */
  readonly firstId?: number;
  /**
   * Present if the lease is restored from a backup. `lease` may then be an ID that another cluster generated.
   */
  readonly restored?: RestoredLease;
  /**
   * Whether `lease` may be any 64-bit integer. Grants of older formats are rejected above 2^52 and below 0.
   */
  readonly allowsAnyId?: true;
}

/** The state of a lease in a backup, besides its id and TTL. */
export interface RestoredLease {
  /** Milliseconds until it expires without a keepalive; 0 for its full TTL. */
  readonly remainingMs: number;
  /** The user it was granted to; "" for none. */
  readonly owner: string;
  /** Whether a put with a TTL created it. */
  readonly endsWithKeys?: true;
}

export interface Revoke {
  readonly kind: "revoke";
  readonly lease: LeaseId;
}

/**
 * Expires leases that timed out on the leader of `term`. It has no effect in a log entry of a different term.
 */
export interface Expire {
  readonly kind: "expire";
  readonly term: number;
  readonly leases: readonly LeaseId[];
  /**
   * The leader's applied index when it detected the expiry. A lease granted later with the same ID is not
   * affected.
   */
  readonly asOfIndex: number;
}

/**
 * Records the remaining time of leases as measured by the leader of `term`, so that the next leader does not
 * reset them to their full TTL. It has no effect in a log entry of a different term.
 */
export interface Checkpoint {
  readonly kind: "checkpoint";
  readonly term: number;
  /** The remaining time of each lease, in milliseconds. 0 restores the full TTL. */
  readonly leases: readonly { readonly id: LeaseId; readonly remainingMs: number }[];
  /**
   * The leader's applied index when it measured the times. A lease granted later with the same ID is not
   * affected.
   */
  readonly asOfIndex: number;
}

/** Revisions below `revision` become unreadable. */
export interface Compact {
  readonly kind: "compact";
  readonly revision: number;
}

/** A member's zone, leader priority and automatic promotion, as configured by the operator. */
export interface Placement {
  /** Members that may fail together share a zone; "" for none. */
  readonly zone: string;
  /** From 0 to 100: of the voters able to lead, one with the highest priority should do so. */
  readonly leaderPriority: number;
  /** Whether it is promoted to voter automatically, as soon as possible. */
  readonly seeksVote: boolean;
}

/** How to reach a member, and the identity of its data directory. */
export interface SetMember {
  readonly kind: "member";
  readonly memberId: number;
  readonly name: string;
  readonly peerAddress: string;
  readonly clientEndpoint: string;
  /** The newest command format it understands. */
  readonly format: number;
  /** The random ID of the member's data directory. It never changes while the member exists. */
  readonly incarnation: string;
  /** Absent if the operator configured none of these settings. */
  readonly placement?: Placement | undefined;
  /** The feature level that this member has seen all members reach. Absent if it is recorded already. */
  readonly clusterLevel?: number | undefined;
}

/** Sets the quota of a subtree. Setting both limits to 0 removes it. */
export interface SetQuota extends Quota {
  readonly kind: "quota";
}

/** Replaces the limits that every node applies. */
export interface SetLimits extends Omit<Limits, "alarms"> {
  readonly kind: "limits";
}

/** Raises or clears the NOSPACE alarm of a member. */
export interface SetAlarm {
  readonly kind: "alarm";
  /** The member's ID in decimal. Any unsigned 64-bit integer is accepted. */
  readonly member: string;
  readonly isRaised: boolean;
}

/** Sets the cluster's history ID (16 hexadecimal digits), unless it is already set. */
export interface SetHistoryId {
  readonly kind: "historyId";
  readonly id: string;
}

/**
 * Raises the store's revision to `revision`, unless it is there already, as if all earlier ones had existed
 * and been compacted.
 */
export interface Raise {
  readonly kind: "raise";
  readonly revision: number;
  /** History IDs to record as predecessors of this history, the latest first. */
  readonly continues?: readonly string[];
}

/**
 * Imports keys and leases from another store, preserving their revisions, versions and IDs. See
 * `applyImport`.
 */
export interface Import {
  readonly kind: "import";
  /** The revision at which the batch is applied. The store's revision afterwards is one higher. */
  readonly revision: number;
  readonly changes: readonly ImportedChange[];
  readonly leases: readonly ImportedLease[];
}

/** The last change of a key in another store. */
export interface ImportedChange {
  readonly key: Key;
  readonly modRevision: number;
  /** Undefined for a delete. */
  readonly entry: Pick<Entry, "value" | "createRevision" | "version" | "lease" | "queued"> | undefined;
}

/** A lease of another store. */
export interface ImportedLease {
  readonly id: LeaseId;
  readonly ttlMs: number;
  /** Milliseconds until it expires without a keepalive; 0 for its full TTL. */
  readonly remainingMs: number;
}

/** The process that opened a session, as it describes itself. */
export interface ClientInfo {
  readonly host: string;
  /** 0 if unknown. */
  readonly pid: number;
  readonly application: string;
}

/**
 * Releases a session's results below the command's `lowestPending`. Returns the retained result of its
 * sequence number, or else OVERLOADED, and leaves that number unused.
 */
export interface Acknowledge {
  readonly kind: "acknowledge";
}

export const acknowledgement: Acknowledge = { kind: "acknowledge" };
