/**
 * Maximum number of results that a session keeps. A client that lets more pile up is refused new mutations.
 * This bounds the memory that one client can claim on every node, at a few hundred bytes a result.
 */
export const SESSION_RESULTS_MAX = 65_536;

/**
 * Maximum bytes of one result that a session keeps: as many as fit in one response. Larger results are cut as
 * the response is, so a session exceeds its byte limit by at most this much.
 */
export const RESULT_BYTES_MAX = 4 * 1024 * 1024;

/**
 * Bytes of stored values that the writes of one log entry return to callers without a session: as much as a
 * node has for large responses. Further values are omitted.
 */
export const SESSIONLESS_LOADED_BYTES_MAX = 256 * 1024 * 1024;

/** Reads from the storage for one page of a paced range: some ten milliseconds on a network volume. */
export const PAGE_STORAGE_READS_MAX = 16;

/** Limits on all leases and sessions together. */
export interface LeaseBounds {
  /** Maximum number of leases, sessions included. */
  readonly countMax: number;
  /** Maximum bytes of results that the sessions keep together; the last result may exceed it. */
  readonly resultBytesMax: number;
}

/**
 * The limits of a session do not limit how many sessions clients open. These limits do, and so bound the
 * memory of every node, at some 300 bytes a lease. Replicated: every node refuses the same grants and
 * mutations.
 */
export const leaseBounds: LeaseBounds = { countMax: 1_000_000, resultBytesMax: 1_073_741_824 };

/** Maximum number of raised alarms: one for each member, many times over. Replicated. */
export const ALARMS_MAX = 64;

/** Maximum number of quotas: lookups are by path, but all are written to disk together when one changes. */
export const QUOTAS_MAX = 1_024;

/**
 * Maximum number of keys in a subtree that is given a quota: every node counts them, in some 0.7 s, before it
 * applies anything else. An existing quota keeps count however large its subtree grows. Replicated.
 */
export const QUOTA_COUNTED_KEYS_MAX = 1_000_000;

/**
 * Keys and bytes by which a transaction that asks for it may exceed a quota, and bytes by which it may exceed
 * the space limit: enough for the claims of some hundred receivers, who empty a full queue. Replicated.
 */
export const RESERVE = { keys: 1_024, bytes: 262_144 } as const;

/**
 * Bytes that a retained version counts towards the store's space besides its key and value: about what its
 * row and objects take. Replicated: the same on every node, for ever.
 */
export const VERSION_OVERHEAD_BYTES = 64;

/**
 * The space limit, in bytes, that a leader sets to stop all growth when too many nodes are low on disk or
 * memory. Every retained version takes more, so every put is refused, by older servers as well. Operators
 * cannot set it: their minimum is 1 MiB. Replicated.
 */
export const GROWTH_STOPPED_BYTES = 1;

/** The highest revision that a store may be raised to: it leaves as many again for changes. Replicated. */
export const RAISED_REVISION_MAX = 2 ** 52;

/** The highest lease id that a caller may choose below format 13. Generated ids are above it. Replicated. */
export const LEASE_ID_MAX = 2 ** 52;

/**
 * The range in which a history's generated lease ids start, at random. The gap below it is for counters that
 * a chosen id pushed past {@link LEASE_ID_MAX}; the gap above it leaves 2^48 safe integers. Replicated.
 */
export const FIRST_LEASE_ID_MIN = LEASE_ID_MAX + 2 ** 48;
export const FIRST_LEASE_ID_MAX = 2 ** 53 - 2 ** 48;

/** Default maximum of operations in a transaction, nested ones included: the same as in etcd. */
export const TXN_OPERATIONS_MAX_DEFAULT = 128;

/**
 * Bytes of keys and values that a transaction in the log may read at past revisions: every node copies them
 * from its disk into memory, and again when it replays the entry. Replicated.
 */
export const TXN_PAST_BYTES_MAX = 64 * 1024 * 1024;

/**
 * Bytes of stored values that the compares of a transaction may read, in about half a second on every node:
 * more than 128 compares of the largest single values need. Replicated.
 */
export const TXN_COMPARED_BYTES_MAX = 256 * 1024 * 1024;

/**
 * A compared value above `fromBytes` counts at least `bytesMin`, since it takes a read of its own.
 * Replicated.
 */
export const COMPARED_VALUE = { fromBytes: 1_024, bytesMin: 4_096 } as const;

/**
 * Bytes of stored values that the puts of a transaction may keep. Every node holds them in memory and writes
 * them twice, which must fit in the default disk reserve. Replicated.
 */
export const TXN_KEPT_BYTES_MAX = 64 * 1024 * 1024;

/**
 * Stored values that the compares and puts of one log entry may read without counting their bytes: so few
 * that even the largest stay within the limits of a transaction.
 */
export const UNCOUNTED_VALUE_READS_MAX = 16;

/**
 * How deep transactions may nest, in levels: their records nest with them, and protobuf decoders stop at a
 * depth of 100.
 */
export const TXN_DEPTH_MAX = 16;

/**
 * Changes the change log keeps once they are on disk: some 0.3 s of history at 50,000 changes/s, for watches.
 */
export const CHANGE_LOG_COUNT_MAX = 16_384;

/**
 * Bytes of keys and values the change log keeps once they are on disk: bounds the window when values are
 * large.
 */
export const CHANGE_LOG_BYTES_MAX = 8 * 1024 * 1024;

/**
 * Keys in a chunk of the ordered index: an insertion moves at most this many references, a fraction of 1 µs.
 */
export const ORDERED_CHUNK_KEYS_MAX = 512;

/**
 * Digits of a sequential key's last segment: enough for every revision below 2^53, so key order is number
 * order.
 */
export const SEQUENTIAL_DIGITS = 16;

/**
 * Maximum number of keys outside a queue that a fence check skips to find its first entry, in some 0.1 s;
 * with more, the lock counts as not held. There are rarely any, and most sort behind the queue. Replicated.
 */
export const QUEUE_STRAYS_MAX = 100_000;
