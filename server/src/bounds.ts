import { COST_UNIT_BYTES } from "#common/load-counts";

const values = {
  /**
   * Maximum value size in bytes. All APIs use etcd's limit, which Kubernetes relies on, so that any stored
   * value can be restored, imported and copied. The store is meant for coordination data, not blobs.
   */
  valueBytesMax: 1_572_864,
  /**
   * Maximum request size in bytes: enough for the largest value plus overhead, or a transaction of small
   * values.
   */
  requestBytesMax: 2_097_152,
  /** Maximum number of operations, and of compares, per transaction, including nested ones. */
  txnOperationsMax: 128,
  /** Maximum number of locks in one fence. */
  fenceLocksMax: 128,
  /** Maximum milliseconds spent on lists per event-loop iteration. */
  readsTurnMs: 10,
  /** Maximum number of nodes per list response. */
  listNodesMax: 10_000,
  /**
   * Maximum bytes of keys and values per response: a few of the largest values, and far below the gRPC
   * message limit.
   */
  responseBytesMax: 4_194_304,
  /**
   * Maximum bytes of a transaction response in the etcd API, which has no paging, and of a revision for a
   * watch without fragments. A large range read initially reserves this much memory.
   */
  unpagedResponseBytesMax: 67_108_864,
  /**
   * Maximum total bytes of unpaged responses being built or sent, and the size up to which a response needs
   * no memory reservation. Building a response briefly takes three times its size.
   */
  largeResponsesBytesMax: 268_435_456,
  unreservedBytesMax: 1_048_576,
  /**
   * Maximum size of a gRPC message in either direction, in bytes. It exceeds the limits on a message's
   * contents.
   */
  grpcMessageBytesMax: 16_777_216,
  /**
   * Maximum size of a gRPC response to a client, in bytes. A watch event may contain the largest value twice.
   */
  grpcReplyBytesMax: 33_554_432,

  /** Maximum lease TTL in the etcd API (the same as etcd's), and therefore also in a backup. */
  etcdLeaseTtlMaxMs: 9_000_000_000_000,
  /**
   * Maximum bytes of unsent replies per stream. Beyond this, the node stops reading and serving the stream's
   * requests.
   */
  streamUnsentBytesMax: 4_194_304,
  /**
   * Bytes from which a watch reply shares its encoded events with other replies: always, and beyond
   * `streamsUnsentBytesMax`. Smaller replies are faster to copy, because they are sent in batches.
   */
  sharedReplyBytesMin: 262_144,
  sharedReplyBusyBytesMin: 8_192,
  /**
   * Maximum total bytes of paged responses that a node's clients have not read yet, and their maximum share
   * of the heap limit: with their copies and garbage, they take about three times as much. A response of at
   * most `unreadSmallBytes` is always sent, since an error would be just as large.
   */
  unreadBytesMax: 268_435_456,
  unreadHeapShare: 1 / 8,
  unreadSmallBytes: 1_024,

  /**
   * Maximum total cost of the client writes that a node has proposed but not yet applied: about 0.1 s of
   * work. A small put costs 1, and each `costUnitBytes` of a write adds 1.
   */
  proposedCostMax: 2_048,
  costUnitBytes: COST_UNIT_BYTES,

  /** The number of rotated audit files to keep, and the maximum bytes of records that wait to be written. */
  auditFilesKept: 9,
  auditWaitingBytesMax: 8_388_608,

  /**
   * Retry interval for `quorate auth regain`, in milliseconds. The cluster may temporarily have no leader.
   */
  claimRetryMs: 1_000,
  /** Maximum number of rules per role. Each call is checked against all rules of its user. */
  authRulesMax: 1_000,

  /**
   * How long a serializable read waits for its minimum revision before the node reports that it is too far
   * behind, in milliseconds. Longer than follower lag under load, but within the SDK's default timeout.
   */
  minRevisionWaitMs: 5_000,

  /**
   * Maximum size of a value kept in memory. Larger values stay in `state.db`, and reading one costs about as
   * much as sending it. `valueCacheBytesMax` limits the cache of recently read large values.
   */
  inlineValueBytesMax: 1_024,
  valueCacheBytesMax: 16_777_216,
  /**
   * Bytes to which the write-ahead log of `state.db` shrinks after a burst: half a second of heavy writes.
   */
  stateLogBytesKept: 33_554_432,
  /**
   * Fractions of `--space-bytes-max` that trigger early compaction of the older half of the history and of
   * the whole history, respectively.
   */
  spaceTightRatio: 0.75,
  spaceFullRatio: 0.9375,
  /** Maximum bytes of results that a session retains for retries: four of the largest responses. */
  sessionResultBytesMax: 16_777_216,

  /**
   * Milliseconds for which a revision is protected from compaction between two pages of a list, allowing for
   * a slow disk or network. `historyHeldTotalMs` limits the total across successive readers, and is far
   * longer than a backup of millions of keys takes.
   */
  historyHeldMs: 60_000,
  historyHeldTotalMs: 3_600_000,

  /** Maximum number of watches per stream. */
  watchesPerStreamMax: 10_000,
  /** Maximum number of changes, and their bytes, per event-loop iteration of a scan for lagging watches. */
  watchCatchUpChangesMax: 1_024,
  watchCatchUpBytesMax: 1_048_576,
  /** Maximum bytes of events or initial entries per watch reply. A single event or entry may be larger. */
  watchReplyBytesMax: 1_048_576,
  /**
   * Milliseconds that a client may go without reading a pending response before its stream is destroyed. This
   * exceeds any pause of a live program, but soon frees the memory held for a dead one.
   */
  clientStalledMs: 60_000,

  /**
   * Interval between checks of the certificate files, in milliseconds. It bounds how long a connection
   * survives the revocation of its certificate.
   */
  certificatesPollMs: 500,

  /** Milliseconds a graceful shutdown may take. */
  shutdownGraceMs: 5_000,
};

/**
 * The fixed limits that several directories of the server share. Each directory's own are in its `bounds.ts`,
 * and `test/simulator/run/bound-tables.test.ts` asserts the relations between them. Settings are in
 * `options/server-options.ts`.
 */
export const bounds: Readonly<typeof values> = values;
