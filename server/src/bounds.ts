import { MEMBERS_MAX } from "@quorate/common/member-limit";

const values = {
  /**
   * Maximum path length in bytes: enough for any practical hierarchy, while an index of millions of keys
   * stays small.
   */
  pathBytesMax: 1_024,
  /** Maximum number of path segments. Each change looks up the watches of every ancestor. */
  pathDepthMax: 64,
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
  /**
   * Maximum number of changes, and of leases, per import batch. Validating them takes about a millisecond.
   */
  importItemsMax: 1_024,
  /** Maximum number of operations, and of compares, per transaction, including nested ones. */
  txnOperationsMax: 128,
  /**
   * Maximum number of keys scanned by compares and lists, both per transaction and across all transactions in
   * flight at a node. Such a scan blocks applying on every node for about 0.2 s. A transaction that scans at
   * most `txnKeysFree` keys is always admitted.
   */
  txnKeysMax: 250_000,
  txnKeysFree: 100,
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
  /** Maximum total bytes of the small responses that are built while the large ones wait. */
  smallResponsesBytesMax: 16_777_216,
  /**
   * Range responses of at least this many bytes are encoded while they are sent, and never held in memory in
   * full.
   */
  streamedResponseBytesMin: 8_388_608,
  /** Maximum message size that gRPC libraries accept, in bytes. */
  grpcResponseBytesMax: 2_147_483_647,
  /** Maximum number of keys per RangeStream chunk. Encoding them takes a few milliseconds. */
  rangeChunkKeysMax: 2_048,
  /**
   * Maximum size of the list cache in bytes: a few dozen large directories. The cached encodings take about
   * as much again.
   */
  listCacheBytesMax: 33_554_432,
  /**
   * Maximum number of entries per response, across all lists of a transaction. Encoding them takes about 20
   * ms.
   */
  responseItemsMax: 16_384,
  /** Maximum number of leases per response. Encoding them takes a few milliseconds. */
  listLeasesMax: 10_000,
  /**
   * Maximum number of leases scanned per event-loop iteration to find a caller's leases. This takes a few
   * milliseconds.
   */
  searchedLeasesMax: 4_096,
  /**
   * Maximum number of leases per keepalive call, and the number renewed per event-loop iteration (about 10
   * ms).
   */
  keepAliveLeasesMax: 65_536,
  keepAlivePartMax: 4_096,
  /**
   * The lease count from which session keepalives are batched, and the maximum batching delay in
   * milliseconds.
   */
  keepAlivesGatheredLeasesMin: 1_000,
  keepAlivesGatheredMs: 100,
  /**
   * Maximum size of a gRPC message in either direction, in bytes. It exceeds the limits on a message's
   * contents.
   */
  grpcMessageBytesMax: 16_777_216,
  /**
   * Maximum size of a gRPC response to a client, in bytes. A watch event may contain the largest value twice.
   */
  grpcReplyBytesMax: 33_554_432,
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
   * The smallest flow control window of a port's streams, and the total by which its windows may grow, in
   * bytes. A client's starts at about the size of the largest value, since thousands may send while this node
   * is busy. A peer's takes less than a ping's timeout at 0.25 Mbit/s.
   */
  windows: {
    client: { bytesMin: 1_048_576, growthBytesMax: 33_554_432 },
    peer: { bytesMin: 131_072, growthBytesMax: 134_217_728 },
  },
  /** The largest window, in bytes. Half of it exceeds what TCP's default buffers carry in a round trip. */
  windowBytesMax: 16_777_216,

  /** Shortest and longest TTL of a lease, in milliseconds. A shorter lease would expire at every election. */
  leaseTtlMinMs: 1_000,
  leaseTtlMaxMs: 86_400_000,
  /** Maximum lease TTL in the etcd API (the same as etcd's), and therefore also in a backup. */
  etcdLeaseTtlMaxMs: 9_000_000_000_000,
  /** Maximum number of leases per expire or checkpoint command. Applying it takes a millisecond or two. */
  leaseBatchMax: 1_000,
  /**
   * Maximum number of keys deleted per expire command, unless a single lease has more. Applying it takes
   * about 10 ms.
   */
  leaseBatchKeysMax: 4_096,
  /**
   * Maximum number of lease timers that a new leader starts per tick (a few milliseconds). A million leases
   * take a few seconds.
   */
  leasesInheritedMax: 2_048,
  /**
   * Maximum number of leases checked for expiry per tick (a few milliseconds). Most turn out to have been
   * renewed.
   */
  leaseChecksMax: 2_048,
  /**
   * Maximum number of consecutive ticks for which a stalling leader postpones lease expiry. The leader reads
   * its sockets at least once between ticks, and a keepalive on a new connection takes several reads.
   */
  leaseStalledTicksMax: 4,
  /**
   * Delay in milliseconds before a new leader checkpoints the remaining TTL of leases not renewed since its
   * election. Short enough that leases still expire when leaders change often, and long enough for clients to
   * reconnect.
   */
  leaseCheckpointFirstMs: 2_000,
  /** The default session TTL, in milliseconds. */
  sessionTtlDefaultMs: 10_000,
  /** Maximum length of a session's host name and application name, which every node keeps in memory. */
  clientInfoCharactersMax: 128,
  /** Maximum number of revision timestamps that a node keeps. They take 80 kB in a response. */
  timelineMarksMax: 4_096,
  /**
   * Maximum distance between the sequence number of an outcome query and the session's lowest pending one. It
   * exceeds the number of operations, including reads, that a client issues between two mutations. The limit
   * keeps a mistaken query from leaving a record at a sequence number that the session never reaches.
   */
  outcomeAheadMax: 2 ** 32,
  /** Maximum number of operations in flight per session stream. */
  sessionInFlightMax: 65_536,
  /** Bytes of queued writes at which a session stream is paused: more than the SDK's window of small puts. */
  sessionQueuedBytesMax: 16_777_216,
  /** Bytes of responses at which a session stream message is full. Its last response may exceed this. */
  sessionReplyBytesMax: 1_048_576,
  /**
   * Maximum bytes of unsent replies per stream. Beyond this, the node stops reading and serving the stream's
   * requests.
   */
  streamUnsentBytesMax: 4_194_304,
  /** Total bytes of unsent replies at which the limit of each of a node's streams falls to the minimum. */
  streamsUnsentBytesMax: 33_554_432,
  streamUnsentBytesMin: 65_536,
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
   * After this many milliseconds, an unread response counts against the heap's share with this weight, since
   * its copies and garbage are gone. A few dozen hung clients would otherwise block a small node's reads.
   */
  unreadSettledMs: 1_000,
  unreadSettledWeight: 1 / 4,
  /**
   * Responses of up to this many bytes, such as documents, have a spare budget of this share of the one
   * above. Clients that hang on larger responses therefore cannot block them.
   */
  unreadMediumBytes: 262_144,
  unreadSpareShare: 1 / 4,
  /**
   * Milliseconds after which a read that waits for other connections' memory is reported, if none of them has
   * made room meanwhile. It is below the default timeout of the SDK and etcdctl.
   */
  unreadStalledMs: 3_000,
  /** Milliseconds for which a node's report includes such reads after the last one. */
  unreadReportedMs: 300_000,
  /** Maximum number of concurrent gRPC health watches. Each has a timer that polls for changes. */
  healthWatchesMax: 1_024,
  healthIntervalMs: 500,
  /** Maximum number of operations per session stream message. */
  sessionBatchOperationsMax: 8_192,

  /**
   * Maximum number of ordinary requests started per event-loop iteration. They take 5 to 50 ms, depending on
   * the API.
   */
  requestsPerTurnMax: 1_024,
  /**
   * Maximum total cost of the client writes that a node has proposed but not yet applied: about 0.1 s of
   * work. A small put costs 1, and each `costUnitBytes` of a write adds 1.
   */
  proposedCostMax: 2_048,
  costUnitBytes: 4_096,
  /**
   * Maximum time a request may be queued, in milliseconds; well below the SDK's default timeout. Once a
   * request has waited half this long, further requests on its connection are rejected on arrival, which is
   * much cheaper.
   */
  queuedMsMax: 2_000,
  /**
   * Maximum milliseconds that a request may be queued behind writes that read many stored values. Long enough
   * to attach every key of a full store to another lease.
   */
  queuedBehindValuesMsMax: 30_000,
  /**
   * Maximum total bytes of queued requests, and the overhead counted per request in addition to its keys and
   * values.
   */
  queuedBytesMax: 268_435_456,
  queuedOverheadBytes: 1_024,
  /**
   * The number of requests started per accepted connection when both are queued. This divides CPU time about
   * evenly between them.
   */
  requestsPerConnection: 4,
  /** Maximum number of connections waiting to be accepted. The kernel caps this at `net.core.somaxconn`. */
  listenBacklog: 16_384,

  /** Maximum bytes and commands per log entry: small enough to copy and fsync without a stall. */
  batchBytesMax: 1_048_576,
  /**
   * Maximum size of an encoded log entry in bytes, checked before it is proposed. It exceeds the largest
   * request even with raised limits. Together with `peerBatchBytesMax`, it fits in one peer message.
   */
  entryBytesMax: 12_582_912,
  // A limit of 128 lowers throughput by 10% with 100 puts in flight.
  batchCommandsMax: 512,
  /** Maximum number of commands waiting to be applied at a node. Further callers get OVERLOADED. */
  pendingCommandsMax: 200_000,
  /**
   * Pending requests failed per event-loop iteration after the leader is lost: about 10 ms for unary calls.
   */
  failedAtOnceMax: 512,
  /** Maximum number of reads waiting for a read index at a node. */
  pendingReadsMax: 200_000,

  /**
   * How long resuming a session waits for a leader, and the retry interval, in milliseconds. The wait covers
   * an election, but leaves the client time to try another node.
   */
  sessionLeaderWaitMs: 500,
  sessionLeaderRetryMs: 10,
  /** The same for a hello or a ping whose client has asked for a longer wait, and tries other nodes meanwhile. */
  quorumHoldMaxMs: 600_000,
  quorumHoldRetryMs: 50,
  /**
   * Maximum number of committed but unapplied entries for a node to count as ready. A busy node always has
   * some; more than this means it is seconds behind.
   */
  readyEntriesMax: 1_000,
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
   * How long a change that needs a newer version waits for members to announce their versions, and the
   * polling interval, in milliseconds. Members of a new cluster announce them as soon as there is a leader.
   * The wait is shorter than the default client timeout.
   */
  formatsWaitMs: 3_000,
  formatsPollMs: 50,

  /** Milliseconds within which a session or watch ends after its token has expired. */
  authPollMs: 500,
  /** Maximum number of users and, separately, of roles; and the maximum number of tokens. */
  authNamesMax: 10_000,
  authTokensMax: 100_000,
  /**
   * Maximum number of users, roles, passwords and tokens restored per step. Applying them takes a millisecond
   * or two.
   */
  authRestoredMax: 256,
  /** Auth records read at once for a backup: a few milliseconds. */
  authSavedMax: 1_000,
  /** Lifetime in milliseconds of the token used to restore a backup. It must outlast the restore. */
  restoringTokenTtlMs: 86_400_000,
  /**
   * Minimum and maximum password length in bytes. Shorter passwords can be brute-forced, and longer ones are
   * no safer. etcd has no minimum, so only `--password-bytes-min` applies to its API.
   */
  passwordBytesMin: 8,
  passwordBytesMax: 1_024,
  /**
   * Maximum number of concurrent and of queued password checks. Each check takes 32 MiB and, for a few tenths
   * of a second, one of the four pool threads that log syncs also need. The queue fits the logins of a large
   * fleet that restarts.
   */
  passwordChecksMax: 2,
  passwordChecksWaitingMax: 4_000,
  /** Default and longest lifetime of a token that is issued for a password, in milliseconds. */
  loginTtlMs: 1_800_000,
  loginTtlMaxMs: 86_400_000,
  /** Maximum number of etcd tokens whose extended expiry a node tracks (about 20 MB). */
  renewedTokensMax: 100_000,
  /**
   * Maximum failed logins for one user from one address within `loginFailuresMs`. Further attempts are
   * rejected unchecked until that period ends.
   */
  loginFailuresMax: 10,
  loginFailuresMs: 600_000,
  /**
   * The failure limit for one user from all addresses, and for one address across all users. Many people may
   * share an address.
   */
  loginFailuresManyMax: 100,
  /**
   * Maximum entries in each login table: failure counts, addresses of successful logins, and known wrong
   * passwords. Each table takes a few MB.
   */
  loginFailuresKept: 20_000,
  /**
   * Limits for fetching a JWT issuer's keys from a URL: the refresh interval, the minimum interval between
   * fetches triggered by an unknown key, the timeout, and the maximum response size.
   */
  issuerKeysPollMs: 300_000,
  issuerKeysUnknownKeyPollMs: 10_000,
  issuerKeysTimeoutMs: 5_000,
  issuerKeysBytesMax: 1_048_576,
  /** Maximum number of JWTs whose signature verification is cached. */
  issuedTokensKept: 10_000,
  /**
   * The size at which the audit log is rotated, the number of rotated files to keep, and the maximum bytes of
   * buffered records.
   */
  auditFileBytesMax: 67_108_864,
  auditFilesKept: 9,
  auditWaitingBytesMax: 8_388_608,
  /** Milliseconds that a stopping node waits for its audit records to be written. */
  auditFlushMs: 1_000,
  /**
   * Maximum number of rejected anonymous calls audited per minute: about 40 MB a day, out of 640 MB retained.
   */
  auditAnonymousMax: 100,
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

  /** Maximum bytes of entries per AppendEntries request. */
  appendBytesMax: 1_048_576,
  /** Maximum number of unacknowledged AppendEntries requests per follower. */
  appendInFlightMax: 256,
  /** Maximum bytes of uncommitted proposals at a leader. The last proposal may exceed the limit. */
  uncommittedBytesMax: 67_108_864,
  /**
   * Bytes of cached log entries above which the applied ones are dropped. A follower that lags further gets
   * them from the log's files. A larger cache keeps its entries until a full collection.
   */
  logCacheBytesMax: 2_097_152,
  /**
   * The size at which a group commit accepts no more entries. Writing it to the page cache takes a few
   * milliseconds, and it allows 80 MiB/s if a sync takes 50 ms.
   */
  logGroupBytes: 4_194_304,
  /**
   * Maximum number of messages waiting for one log sync, beyond which the oldest is dropped. It fits the
   * acknowledgements of several replication windows.
   */
  logGroupMessagesMax: 4_096,
  /**
   * Maximum bytes of entries queued for a follower's disk: two full replication windows. Further entries are
   * ignored.
   */
  logQueueBytesMax: 67_108_864,
  /** Milliseconds by which a slow sync of a node's vote may extend its election timeout. */
  voteSyncMsMax: 5_000,
  /**
   * Maximum bytes of committed entries applied, and keys changed or visited, per event-loop iteration (a few
   * milliseconds). At the key limit, the rest of the entry is applied in the next iteration.
   */
  applyBytesMax: 262_144,
  applyStepKeysMax: 1_024,
  /**
   * The backlog of committed entries above which a node applies `applyCatchUpFactor` times as much per
   * event-loop iteration. It must apply writes faster than three nodes can propose them, or its reads and
   * keepalives would starve.
   */
  applyBacklogEntries: 4,
  applyCatchUpFactor: 4,
  /** Maximum bytes of unacknowledged AppendEntries requests per follower. */
  appendInFlightBytesMax: 33_554_432,
  /** Maximum bytes of messages batched in one request to a peer. A single message may be larger. */
  peerBatchBytesMax: 2_097_152,
  /**
   * Maximum milliseconds that a leader delays sending a new commit index, in order to piggyback it on
   * entries.
   */
  commitNoticeHeldMs: 5,
  /** Ping interval and ping timeout on peer connections, in milliseconds. */
  peerPingMs: 5_000,
  /**
   * Maximum size of the handshake metadata on a framed peer connection. A typical handshake has about 500
   * bytes.
   */
  peerHelloBytesMax: 16_384,
  /** Bytes queued for one peer before messages are dropped; Raft sends them again. */
  peerQueueBytesMax: 67_108_864,
  /**
   * Maximum bytes buffered in a peer's stream. Further messages stay in the node's queue, where heartbeats
   * and keepalives can overtake them.
   */
  peerAheadBytesMax: 1_048_576,
  /**
   * Extra bytes beyond `peerQueueBytesMax` that heartbeats and keepalives may use in a peer's queue. Enough
   * for at least 10,000 messages.
   */
  peerUrgentBytesMax: 1_048_576,
  /** Maximum size of a snapshot chunk, in bytes. */
  snapshotChunkBytesMax: 1_048_576,
  /**
   * Milliseconds in which a follower must acknowledge the next snapshot chunk; chunks shrink on a slow link.
   * When the time expires, the leader moves on to the next follower.
   */
  snapshotPieceTimeoutMs: 10_000,
  /**
   * The timeout of the last piece, per GiB of the snapshot: before it responds, the follower syncs the file
   * and verifies the state in it.
   */
  snapshotInstallTimeoutMs: 60_000,
  /** Milliseconds between two log messages about the progress of a transfer. */
  snapshotProgressMs: 5_000,
  /**
   * Maximum number of changes, leases or keys of a received snapshot verified per event-loop iteration (about
   * 10 ms).
   */
  snapshotVerifiedChangesMax: 1_024,
  /**
   * Milliseconds for which a snapshot file is kept after an interrupted transfer, so that the transfer can
   * resume even if the follower reboots.
   */
  snapshotKeptMs: 120_000,
  /**
   * Milliseconds for which the log after a snapshot is kept once the follower has the snapshot, so that it
   * can catch up.
   */
  snapshotCatchUpMs: 30_000,

  /**
   * The interval between state flushes, each followed by a background sync, and the number of changes or
   * bytes that triggers an earlier flush. Encoding that much takes a millisecond or two.
   */
  flushIntervalMs: 500,
  flushChangesMax: 2_048,
  flushBytesMax: 2_097_152,
  /** Older results that a flush rewrites for each interval by which the next is delayed: about 1 MB. */
  flushResultsPerInterval: 16_384,
  /** Maximum number of intervals by which they delay a flush, and with it the trimming of the log. */
  flushSkippedIntervalsMax: 8,
  /** Rows of a state write that are encoded before yielding to the event loop. */
  stateStepRowsMax: 4_096,
  /**
   * Maximum number and total size of changes queued for the state writer thread. At either limit, applying
   * entries pauses until the thread catches up.
   */
  unwrittenChangesMax: 65_536,
  unwrittenBytesMax: 16_777_216,
  /**
   * Maximum size of a value kept in memory. Larger values stay in `state.db`, and reading one costs about as
   * much as sending it. `valueCacheBytesMax` limits the cache of recently read large values.
   */
  inlineValueBytesMax: 1_024,
  valueCacheBytesMax: 16_777_216,
  /** Size of SQLite's page cache per connection, in bytes. Enough for the interior B-tree pages. */
  sqliteCacheBytes: 2_097_152,
  /**
   * Bytes to which the write-ahead log of `state.db` shrinks after a burst: half a second of heavy writes.
   */
  stateLogBytesKept: 33_554_432,
  /**
   * The size of the state's write-ahead log at which a checkpoint takes priority over other background work.
   */
  stateCheckpointBytes: 16_777_216,
  /**
   * Maximum number of compacted changes deleted per SQLite transaction. Each may copy a few pages to the
   * write-ahead log.
   */
  deletedChangesMax: 512,
  /** Time budget in milliseconds for deleting compacted changes before the next delta is written. */
  deletionRoundMs: 200,
  /** Milliseconds between two checks of the free disk space while the state is copied. */
  copySpaceIntervalMs: 10,
  /**
   * A node logs a warning each time this many milliseconds pass without a complete checkpoint of the state.
   */
  checkpointWarningMs: 60_000,
  /** Minimum time in milliseconds that a committed entry must remain unapplied to count as a stall. */
  applyStallMsMin: 3_000,
  /**
   * Number of bytes that the scrub verifies after each periodic state write (8 MiB/s), and the interval
   * between scrub passes in milliseconds.
   */
  scrubRoundBytes: 4_194_304,
  scrubIntervalMs: 21_600_000,
  /**
   * `state.db` is vacuumed when its free space exceeds both this many bytes and this fraction of the used
   * space. It then shrinks by `vacuumRoundBytes` after each periodic write.
   */
  stateFreeBytesKept: 8_388_608,
  stateFreeShareKept: 0.25,
  vacuumRoundBytes: 8_388_608,
  /**
   * Minimum number of log entries retained while a snapshot is being sent, subject to the byte limit. This is
   * ten times the default of `--log-entries-kept`, or a few minutes of heavy traffic, which is enough to send
   * and load the largest state.
   */
  logEntriesHeldMin: 200_000,
  /**
   * The size of a log segment file: large enough that rotation is rare, and small enough that compaction
   * frees space promptly and a new node uses little disk.
   */
  logSegmentBytes: 16_777_216,
  /** Milliseconds between two checks of the free disk space: one system call each. */
  diskSpaceIntervalMs: 1_000,
  /** Milliseconds between two checks of the data directory: a few system calls for each file. */
  dataFilesIntervalMs: 1_000,
  /**
   * Interval in milliseconds at which a leader that is low on disk space or memory retries transferring
   * leadership.
   */
  diskSpaceHandOverMs: 5_000,
  /**
   * How long a member must stay caught up, in milliseconds, before the leader promotes it or transfers
   * leadership to it. This excludes flapping nodes. For transfers, the time doubles with each such transfer
   * by this leader within the last `preferenceRememberedMs`.
   */
  steadyMs: 10_000,
  preferenceRememberedMs: 3_600_000,
  /** Milliseconds after which the autopilot retries a membership change that was rejected. */
  autopilotRetryMs: 10_000,
  /**
   * Fractions of `--space-bytes-max` that trigger early compaction of the older half of the history and of
   * the whole history, respectively.
   */
  spaceTightRatio: 0.75,
  spaceFullRatio: 0.9375,
  /** Maximum bytes of results that a session retains for retries: four of the largest responses. */
  sessionResultBytesMax: 16_777_216,
  /** Bytes of returned values up to which a write is not rejected for the results that others retain. */
  smallResultBytesMax: 65_536,
  /** Bytes of results that an idle session may keep. More are released by a log entry of their own. */
  idleResultBytesMax: 4_096,

  /**
   * Maximum number of revisions removed per automatic compaction, unless space is low. At two compactions per
   * second, this exceeds a cluster's write rate.
   */
  historyForgottenMax: 20_000,
  /**
   * Maximum number of versions removed per log entry of an automatic compaction. Reads wait while the entry
   * is applied.
   */
  compactionEntryVersions: 25_000,
  /** Maximum number of versions per key history response. */
  historyVersionsMax: 1_000,
  /**
   * Milliseconds for which a revision is protected from compaction between two pages of a list, allowing for
   * a slow disk or network. `historyHeldTotalMs` limits the total across successive readers, and is far
   * longer than a backup of millions of keys takes.
   */
  historyHeldMs: 60_000,
  historyHeldTotalMs: 3_600_000,
  /**
   * Maximum number of revisions protected from compaction for paging clients; the oldest take priority. This
   * far exceeds the number of concurrent backups.
   */
  historyHeldMax: 64,
  /** Maximum number of subtree keys counted per event-loop iteration (a few milliseconds). */
  statKeysMax: 8_192,
  /** Maximum attempts to count a subtree. An attempt fails if its revision is compacted during the count. */
  statAttemptsMax: 10,
  /**
   * The number of recent state hashes kept for comparison with the leader's: about a second's worth at peak
   * load.
   */
  stateHashesKept: 4_096,
  /** Maximum number of state hash comparisons waiting for responses, or for their log index to be applied. */
  stateSamplesKept: 64,

  /**
   * Maximum number of locks for which a node notifies the next holder (about 100 MB). Waiters for further
   * locks read the queue themselves.
   */
  awaitedLocksMax: 100_000,
  /** Maximum number of watches per stream. */
  watchesPerStreamMax: 10_000,
  /**
   * Maximum number of watches per etcd stream. etcd clients put all watches of a process on one stream. This
   * many take about 200 MB, and a tenth of a second to close.
   */
  etcdWatchesPerStreamMax: 250_000,
  /** Milliseconds between attempts to begin an etcd watch that waits for a leader. */
  watchStartRetryMs: 100,
  /**
   * The number of election timeouts for which etcd requests wait for a leader, as in etcd. Streams that
   * require a leader end after the same time.
   */
  etcdLeaderlessTimeouts: 3,
  /**
   * Milliseconds after which the JSON gateway closes an idle connection: far longer than any pool keeps one.
   */
  gatewayIdleMs: 3_600_000,
  /** Maximum number of changes, and their bytes, per event-loop iteration of a scan for lagging watches. */
  watchCatchUpChangesMax: 1_024,
  watchCatchUpBytesMax: 1_048_576,
  /** Watches that lag by more revisions, about 10 ms of scanning, all share the same scans. */
  watchRecentRevisions: 4_096,
  /**
   * Maximum number of changes per fetch while a watch catches up. Low enough to fit in memory even if all are
   * large.
   */
  watchCatchUpFetchMax: 256,
  /** Maximum bytes of events or initial entries per watch reply. A single event or entry may be larger. */
  watchReplyBytesMax: 1_048_576,
  /**
   * Maximum number of events per watch reply (about 10 ms), after which the node yields to the event loop.
   */
  watchReplyChangesMax: 2_048,
  /** Maximum number of entries per page of a watch's initial snapshot. */
  watchInitialPageEntriesMax: 1_000,
  /**
   * Milliseconds that a client may go without reading a pending response before its stream is destroyed. This
   * exceeds any pause of a live program, but soon frees the memory held for a dead one.
   */
  clientStalledMs: 60_000,
  /**
   * Milliseconds of a ping's round trip from which a client's link counts as saturated. This exceeds the
   * delay of an empty link. Below it, HTTP/2's default window carries a piece within `clientStalledMs`.
   */
  clientQueuedMs: 3_000,
  /** Milliseconds between two pings of a client's connection, and the timeout of each. */
  clientPingMs: 30_000,
  /** The timeout in milliseconds of a ping behind responses. 1 Mbit/s carries 75 MB in that time. */
  clientQueuedPingMs: 600_000,
  /** A ping gets that timeout if more bytes than this were sent since the last acknowledged one. */
  clientQueuedPingBytes: 32_768,
  /** Milliseconds between two checks of memory use: memory fills faster than a disk. */
  memoryPollMs: 200,

  /** Milliseconds without events after which a watch that asked for progress gets a progress notification. */
  watchProgressIntervalMs: 5_000,
  /**
   * Milliseconds from the start of a successful quorum check in which lock holders get progress
   * notifications. The SDK leaves a node 7 s after the last one, and must learn of a broken lock within 10 s.
   */
  holderProgressAgeMs: 1_500,
  /** Milliseconds between quorum checks while such a notification is withheld. It may be a second late. */
  holderProgressRetryMs: 200,

  /**
   * Interval between checks of the certificate files, in milliseconds. It bounds how long a connection
   * survives the revocation of its certificate.
   */
  certificatesPollMs: 500,
  /** A warning is logged daily once a certificate expires within this many milliseconds (30 days). */
  certificateExpiryWarnedMs: 2_592_000_000,
  /**
   * Maximum size of a port's revocation lists in bytes: about 40,000 certificates, which take about 0.1 s to
   * parse.
   */
  revocationListsBytesMax: 2_097_152,
  /**
   * File descriptors reserved for the node itself. Each port gets a share of the rest for its connections,
   * and at least `connectionsMin` if available. `connectionsOfAddressShare` is the fraction of a port's share
   * that one address or IPv6 network may use.
   */
  filesOfNode: 40,
  connectionsShares: { client: 0.7, peer: 0.1, http: 0.05 },
  connectionsMin: 32,
  connectionsOfAddressShare: 0.75,
  /** The open-file limit to assume if the system does not report one. */
  openFilesUsual: 10_240,
  /** Milliseconds between two log lines about rejected connections. */
  connectionsLogIntervalMs: 60_000,
  /**
   * Milliseconds within which a TLS handshake must complete, so that silent connections do not hold resources
   * for long. A client has this long for its first bytes, and again from its turn in the handshake queue.
   */
  tlsHandshakeMs: 10_000,
  /** Milliseconds that responses to ClientHellos may take in a row: a quarter of a Raft heartbeat. */
  handshakeBurstMs: 25,
  /** Their share of a busy event loop. The rest of a connection's setup costs at least as much again. */
  handshakeBusyShare: 0.25,
  /** Maximum milliseconds that one response counts for, since the process may have been paused in it. */
  handshakeChargedMsMax: 250,
  /** Maximum bytes that a client may send before its turn: a TLS record. A ClientHello has about 2 KiB. */
  handshakeQueuedBytesMax: 16_389,
  /**
   * The timeout for a client's first bytes on a port with several protocols, in milliseconds. It allows for
   * connections that are opened ahead of use.
   */
  firstBytesMs: 60_000,

  /** Maximum number of bytes buffered while log output cannot be written. */
  logWaitingBytesMax: 1_048_576,
  /** Milliseconds that an exiting process waits for the reader of its log: half of Docker's grace period. */
  logExitWaitMs: 5_000,
  /**
   * Maximum number of slow requests and internal errors logged per second. Each log write blocks the event
   * loop.
   */
  requestsLoggedMax: 10,

  /**
   * Maximum number of traces per log entry that are propagated to other nodes. Further traces cover only the
   * node that received the request.
   */
  tracesPerEntryMax: 16,
  /**
   * Maximum number of log entries whose trace contexts a leader keeps for slow followers (a few MB at most).
   */
  tracedEntriesMax: 1_024,
  /**
   * Maximum number of finished spans queued for export, unless OTEL_BSP_MAX_QUEUE_SIZE is set. This is
   * OpenTelemetry's default, and takes a few MB.
   */
  spansWaitingMax: 2_048,
  /** Milliseconds that a stopping node waits for spans to be exported. */
  spansFlushMs: 1_000,

  /**
   * Interval between checks for a due backup, and the delay before retrying a failed one, in milliseconds.
   */
  backupPollMs: 1_000,
  backupRetryMs: 60_000,
  /**
   * Number of keys that a backup reads per page. Low enough to fit in memory even if all values are large and
   * read from disk.
   */
  backupPageKeys: 32,
  /** Number of leases that a backup reads per page, which takes about a millisecond. */
  backupPageLeases: 1_024,
  /**
   * The number of characters of a backup generated before yielding to the event loop (about a millisecond).
   */
  backupPieceLength: 65_536,
  /** The number of backup chunks (a few MB) written between checks of free disk space. */
  backupSpaceCheckPieces: 64,
  /** Chunk size of a physical backup, in bytes. Reading, hashing and sending a chunk takes 1 to 2 ms. */
  physicalBackupPieceBytes: 1_048_576,
  /**
   * Milliseconds between the empty responses that keep a physical backup's client from timing out while the
   * state is copied.
   */
  physicalBackupHeartbeatMs: 250,
  /** The retry delay suggested to a client while another physical backup is in progress, in milliseconds. */
  physicalBackupRetryMs: 1_000,

  /**
   * The number of recent changes that a report scans for the busiest subtrees (a millisecond or two), and the
   * number of subtrees reported.
   */
  reportedChangesMax: 4_096,
  reportedSubtreesMax: 8,

  /**
   * The CPU time in milliseconds above which an event-loop iteration counts as too long, since all clients
   * and peers wait for it. Also the minimum time for which the longest iteration is remembered, so that an
   * operator can still find the cause of a stall.
   */
  turnMsMax: 50,
  longestTurnKeptMs: 600_000,

  /** Maximum number of cluster members, including learners. */
  membersMax: MEMBERS_MAX,

  /** Milliseconds a graceful shutdown may take. */
  shutdownGraceMs: 5_000,
};

/**
 * Fixed limits that affect clients, operators or several parts of the server. A limit used by only one file
 * is defined at the top of that file. Configurable settings are in `options/server-options.ts`.
 */
export const bounds: Readonly<typeof values> = values;
