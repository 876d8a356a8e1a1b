import { TXN_OPERATIONS_HIGHEST } from "../options/server-options.ts";

const values = {
  /**
   * Range responses of at least this many bytes are encoded while they are sent, and never held in memory in
   * full.
   */
  streamedResponseBytesMin: 8_388_608,
  /** Maximum message size that gRPC libraries accept, in bytes. */
  grpcResponseBytesMax: 2_147_483_647,
  /** Maximum number of keys per RangeStream chunk. Encoding them takes a few milliseconds. */
  rangeChunkKeysMax: 2_048,
  /** Maximum number of leases per response. Encoding them takes a few milliseconds. */
  listLeasesMax: 10_000,
  /**
   * Maximum size of a gRPC status message in bytes. Even percent-encoded, it fits the 8 KiB header limit of
   * gRPC's C library.
   */
  statusDetailsBytesMax: 2_400,
  /**
   * Maximum number of fields and list items per request, including nested ones. Each takes two bytes to send
   * and up to two hundred once decoded. The SDK's largest batch of small transactions has about half as many.
   */
  requestFieldsMax: 400_000,
  /**
   * Maximum number of messages in one list of a request: the highest `--txn-operations-max`. A transaction that
   * is far too long is thus refused before it is decoded.
   */
  requestListMax: TXN_OPERATIONS_HIGHEST,

  /** Maximum number of operations in flight per session stream. */
  sessionInFlightMax: 65_536,
  /** Bytes of queued writes at which a session stream is paused: more than the SDK's window of small puts. */
  sessionQueuedBytesMax: 16_777_216,
  /** Bytes of responses at which a session stream message is full. Its last response may exceed this. */
  sessionReplyBytesMax: 1_048_576,
  /** Maximum number of concurrent gRPC health watches. Each has a timer that polls for changes. */
  healthWatchesMax: 1_024,
  healthIntervalMs: 500,
  /** Maximum number of operations per session stream message. */
  sessionBatchOperationsMax: 8_192,

  /**
   * Milliseconds that a stopping node waits, after transferring leadership, for its sessions to move to the
   * new leader. It keeps serving them meanwhile, so they see no interruption.
   */
  sessionsFollowMs: 500,
  /**
   * Extra milliseconds that a stopping node waits per session for clients to move to other nodes, and the
   * upper limit on that wait.
   */
  sessionLeaveMs: 2,
  sessionsLeaveMsMax: 2_500,

  /**
   * Maximum number of watches per etcd stream. etcd clients put all watches of a process on one stream. This
   * many take about 200 MB, and a tenth of a second to close.
   */
  etcdWatchesPerStreamMax: 250_000,
  /**
   * The number of election timeouts for which etcd requests wait for a leader, as in etcd. Streams that
   * require a leader end after the same time.
   */
  etcdLeaderlessTimeouts: 3,
  /**
   * Milliseconds after which the JSON gateway closes an idle connection: far longer than any pool keeps one.
   */
  gatewayIdleMs: 3_600_000,

  /**
   * Milliseconds from the start of a successful quorum check in which lock holders get progress
   * notifications. The SDK leaves a node 7 s after the last one, and must learn of a broken lock within 10 s.
   */
  holderProgressAgeMs: 1_500,
  /** Milliseconds between quorum checks while such a notification is withheld. It may be a second late. */
  holderProgressRetryMs: 200,

  /**
   * Milliseconds between the empty responses that keep a physical backup's client from timing out while the
   * state is copied.
   */
  physicalBackupHeartbeatMs: 250,
};

/** The fixed limits on the protocols that clients speak. */
export const apiBounds: Readonly<typeof values> = values;
