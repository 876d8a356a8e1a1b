/**
 * Maximum number of results that a session keeps. Beyond that, its new mutations are rejected.
 * This bounds the memory that one client can claim on every node, at a few hundred bytes a result.
 */
export const SESSION_RESULTS_MAX = 65_536;

/** Bytes of results that a session may retain whatever other sessions retain: thousands of small results. */
export const SESSION_RESERVED_BYTES = 1_048_576;
/** The recorded feature level from which sessions have that reserve. */
export const SESSION_RESERVE_LEVEL = 15;

/** The recorded feature level from which changes have a time, and puts may have a TTL. */
export const TIMES_LEVEL = 16;

/** The recorded feature level from which the cluster decides who holds a lock, and keeps its kinds apart. */
export const LOCKS_LEVEL = 17;

/** The feature level from which a version records its deadline, and whoever may write a key may keep its TTL. */
export const DEADLINES_LEVEL = 17;

/**
 * The number of earlier histories that a cluster remembers. A client that sleeps through more restores than
 * this must be restarted. Must be the same on every node.
 */
export const PREDECESSORS_MAX = 64;

/**
 * Maximum bytes of one result that a session keeps: as many as fit in one response. Larger results are cut as
 * the response is, so a session exceeds its byte limit by at most this much.
 */
export const RESULT_BYTES_MAX = 4 * 1024 * 1024;

/**
 * Maximum bytes of values that one log entry loads from storage for callers without a session. It equals a
 * node's budget for large responses. Further values are omitted.
 */
export const SESSIONLESS_LOADED_BYTES_MAX = 256 * 1024 * 1024;

/**
 * Maximum storage reads for one page of a range that has `bytesMax` and is read outside the log. They take
 * about 10 ms on a network volume.
 */
export const PAGE_STORAGE_READS_MAX = 16;

/** Limits on all leases and sessions together. */
export interface LeaseBounds {
  /** Maximum number of leases, sessions included. */
  readonly countMax: number;
  /** Maximum bytes of results that the sessions keep together; the last result may exceed it. */
  readonly resultBytesMax: number;
}

/**
 * Cluster-wide limits, needed because clients could otherwise open any number of sessions. They bound each
 * node's memory, at about 300 bytes per lease. They must be the same on every node, so that all reject the
 * same grants and mutations.
 */
export const leaseBounds: LeaseBounds = { countMax: 1_000_000, resultBytesMax: 1_073_741_824 };

/** Maximum number of active alarms, far more than one per member. Must be the same on every node. */
export const ALARMS_MAX = 64;

/** Maximum number of quotas: lookups are by path, but all are written to disk together when one changes. */
export const QUOTAS_MAX = 1_024;

/**
 * Maximum number of keys in a subtree when its quota is first set. Every node counts them before it applies
 * anything else, which takes about 0.7 s. An existing quota has no such limit. Must be the same on every
 * node.
 */
export const QUOTA_COUNTED_KEYS_MAX = 1_000_000;

/**
 * The reserve by which a transaction with `usesReserve` may exceed a quota (keys and bytes) or the space
 * limit (bytes). It lets a few hundred receivers lock messages in order to drain a full queue. Must be the
 * same on every node.
 */
export const RESERVE = { keys: 1_024, bytes: 262_144 } as const;

/**
 * Bytes charged for each retained version in addition to its key and value, roughly the size of its row and
 * objects. Must be the same on every node, and must never change.
 */
export const VERSION_OVERHEAD_BYTES = 64;

/**
 * The space limit, in bytes, that the leader sets to stop all growth when too many nodes are low on disk or
 * memory. Every put exceeds it. Operators cannot set it, since their
 * minimum is 1 MiB. Must be the same on every node.
 */
export const GROWTH_STOPPED_BYTES = 1;

/**
 * The highest revision that a store can be raised to, which leaves half of the safe integers for later
 * writes. Must be the same on every node.
 */
export const RAISED_REVISION_MAX = 2 ** 52;

/**
 * The highest lease ID that a client may choose before command format 13. Generated IDs are above it. Must be
 * the same on every node.
 */
export const LEASE_ID_MAX = 2 ** 52;

/**
 * The range from which a cluster's first generated lease ID is drawn. The gap below it is for old counters
 * that a client-chosen ID pushed past {@link LEASE_ID_MAX}; the gap above it leaves 2^48 safe integers. Must
 * be the same on every node.
 */
export const FIRST_LEASE_ID_MIN = LEASE_ID_MAX + 2 ** 48;
export const FIRST_LEASE_ID_MAX = 2 ** 53 - 2 ** 48;

/** Default maximum of operations in a transaction, nested ones included: the same as in etcd. */
export const TXN_OPERATIONS_MAX_DEFAULT = 128;

/**
 * Maximum bytes of keys and values that a logged transaction may read at past revisions. Every node loads
 * them from disk, and again when it replays the entry. Must be the same on every node.
 */
export const TXN_PAST_BYTES_MAX = 64 * 1024 * 1024;

/**
 * Maximum bytes of stored values that a transaction's compares may read. This takes about half a second, and
 * allows 128 compares of maximum-size values. Must be the same on every node.
 */
export const TXN_COMPARED_BYTES_MAX = 256 * 1024 * 1024;

/**
 * A compared value larger than `fromBytes` is charged at least `bytesMin`, since it needs a separate read.
 * Must be the same on every node.
 */
export const COMPARED_VALUE = { fromBytes: 1_024, bytesMin: 4_096 } as const;

/**
 * Maximum bytes of existing values that a transaction's puts may reuse with `ignoreValue`. Every node loads
 * them and writes them twice, which must fit in the default disk reserve. Must be the same on every node.
 */
export const TXN_KEPT_BYTES_MAX = 64 * 1024 * 1024;

/**
 * Maximum number of stored values that one log entry's compares and puts may read without a byte limit. This
 * many stay within a transaction's limits even at the maximum value size.
 */
export const UNCOUNTED_VALUE_READS_MAX = 16;

/**
 * Maximum nesting depth of transactions. Their protobuf messages nest too, and decoders stop at a depth of
 * 100.
 */
export const TXN_DEPTH_MAX = 16;

/**
 * Maximum number of persisted changes that the change log keeps for watches: about 0.3 s at 50,000 changes/s.
 */
export const CHANGE_LOG_COUNT_MAX = 16_384;

/**
 * Maximum bytes of persisted keys and values that the change log keeps. This limit applies when values are
 * large.
 */
export const CHANGE_LOG_BYTES_MAX = 8 * 1024 * 1024;

/**
 * Maximum keys per chunk of the ordered index. An insertion moves at most this many references, in under 1
 * µs.
 */
export const ORDERED_CHUNK_KEYS_MAX = 512;

/**
 * Digits of a sequential key's last segment: enough for every revision below 2^53, so key order is number
 * order.
 */
export const SEQUENTIAL_DIGITS = 16;

/**
 * Maximum number of unrelated keys that a fence check skips to find a lock's first queue entry, which takes
 * about 0.1 s. Beyond this, the lock counts as not held. Such keys are rare, and most sort after the queue.
 * Must be the same on every node.
 */
export const QUEUE_STRAYS_MAX = 100_000;
