const values = {
  /** Bytes of a path: long enough for any sane hierarchy, short enough for an index of millions. */
  pathBytesMax: 1_024,
  /** Segments of a path: a change looks up watchers of every ancestor. */
  pathDepthMax: 64,
  /**
   * Bytes of a value: coordination data, not blobs. Every API has etcd's limit, on which Kubernetes relies,
   * so that any stored value can be restored, imported and copied.
   */
  valueBytesMax: 1_572_864,
  /** Bytes of one request: a value with its overhead, or a transaction of small ones. */
  requestBytesMax: 2_097_152,
  /** Changes, and leases, in one batch of an import: its checks take about a millisecond. */
  importItemsMax: 1_024,
  /** Operations of a transaction, nested ones included, and as many compares. */
  txnOperationsMax: 128,
  /**
   * Keys that the compares and lists of one transaction may scan, and those of all transactions in flight at
   * a node together: about 0.2 s during which no node applies anything else. `txnKeysFree`: a transaction
   * that scans no more keys than this is always admitted.
   */
  txnKeysMax: 250_000,
  txnKeysFree: 100,
  /** Milliseconds that a node spends on lists in one turn of its event loop before other work gets a turn. */
  readsTurnMs: 10,
  /** Nodes in one response to a list, unless the call asks for fewer. */
  listNodesMax: 10_000,
  /**
   * Bytes of keys and values in one response: a few of the largest values, far below the limit of a message.
   */
  responseBytesMax: 4_194_304,
  /**
   * The response limit of a transaction in a protocol without paging. A range read initially reserves this
   * much.
   */
  unpagedResponseBytesMax: 67_108_864,
  /**
   * Bytes of such responses that a node builds or has yet to send, and the size up to which a response needs
   * no reservation. Building one briefly takes three times its size.
   */
  largeResponsesBytesMax: 268_435_456,
  unreservedBytesMax: 1_048_576,
  /** Bytes from which the response to a range is encoded while it is sent, and never exists as a whole. */
  streamedResponseBytesMin: 8_388_608,
  /** Bytes of the largest message that gRPC's libraries accept. */
  grpcResponseBytesMax: 2_147_483_647,
  /** Keys in one chunk of a RangeStream: some milliseconds to write. */
  rangeChunkKeysMax: 2_048,
  /**
   * Bytes of cached list results: a few dozen large directories. Their encoded form takes about as much
   * again.
   */
  listCacheBytesMax: 33_554_432,
  /** Entries in one response, which a transaction with many lists could exceed: some 20 ms to write. */
  responseItemsMax: 16_384,
  /** Leases in one response: some milliseconds to write. */
  listLeasesMax: 10_000,
  /** Leases scanned for a caller's own before yielding to the event loop: a few milliseconds. */
  searchedLeasesMax: 4_096,
  /**
   * Leases that one call may keep alive, and how many of them are renewed before other work gets a turn: some
   * ten milliseconds.
   */
  keepAliveLeasesMax: 65_536,
  keepAlivePartMax: 4_096,
  /**
   * The lease count from which session keepalives are batched, and the maximum batching delay in
   * milliseconds.
   */
  keepAlivesGatheredLeasesMin: 1_000,
  keepAlivesGatheredMs: 25,
  /** Bytes of one gRPC message in either direction, above every other bound. */
  grpcMessageBytesMax: 16_777_216,
  /** Bytes of one gRPC response to a client. A watch event may contain the largest value twice. */
  grpcReplyBytesMax: 33_554_432,
  /**
   * Bytes of the text of a gRPC status. Percent-encoded, it still fits in the 8 KiB of headers that gRPC's C
   * library accepts.
   */
  statusDetailsBytesMax: 2_400,
  /**
   * Fields and list items of one request, nested ones included. Each takes two bytes to send and up to two
   * hundred once decoded. The SDK's largest batch of small transactions has about half as many.
   */
  requestFieldsMax: 400_000,
  /**
   * The flow control window of one connection, in bytes per round trip. A client's is about the largest
   * value, since thousands of clients may send while this node is busy. A peer's sustains 160 Mbit/s at 200
   * ms.
   */
  windowBytes: { client: 1_048_576, peer: 4_194_304 },

  /** Shortest and longest TTL of a lease, in milliseconds. A shorter lease would expire at every election. */
  leaseTtlMinMs: 1_000,
  leaseTtlMaxMs: 86_400_000,
  /** The longest TTL through the etcd API, as in etcd, and so of a lease in a backup. */
  etcdLeaseTtlMaxMs: 9_000_000_000_000,
  /** Leases in one expire or checkpoint command of the leader: a millisecond or two to apply. */
  leaseBatchMax: 1_000,
  /** Keys that one expire command deletes, unless a single lease has more: some 10 ms to apply. */
  leaseBatchKeysMax: 4_096,
  /**
   * Leases whose timers a new leader starts in one tick: some milliseconds. A million leases take it some
   * seconds.
   */
  leasesInheritedMax: 2_048,
  /** Leases checked in one tick of the lease clock, most of them renewed: some milliseconds. */
  leaseChecksMax: 2_048,
  /**
   * Ticks by which expiries are delayed while the leader stalls before every tick. It reads its sockets at
   * least once between two ticks, and a keepalive on a new connection takes several reads.
   */
  leaseStalledTicksMax: 4,
  /**
   * Milliseconds after which a new leader checkpoints the remaining time of leases that nobody has renewed
   * since: early enough that leases still expire under a quick succession of leaders, late enough for clients
   * to have come back.
   */
  leaseCheckpointFirstMs: 2_000,
  /** TTL of a session that asks for none, in milliseconds. */
  sessionTtlDefaultMs: 10_000,
  /**
   * Characters of the host name and of the application name of a session: every node keeps them in memory.
   */
  clientInfoCharactersMax: 128,
  /** Samples of a node's timeline of revisions: 80 kB in a response. */
  timelineMarksMax: 4_096,
  /**
   * How far beyond its lowest pending sequence a session may ask for an outcome: more operations, reads
   * included, than a client issues between two mutations. So a mistaken query leaves no record at a sequence
   * that the session never reaches.
   */
  outcomeAheadMax: 2 ** 32,
  /** Operations of one session stream that wait for a response. */
  sessionInFlightMax: 65_536,
  /** Bytes of queued writes at which a session stream is paused: more than the SDK's window of small puts. */
  sessionQueuedBytesMax: 16_777_216,
  /**
   * Bytes of responses in one message of a session stream before another is begun; a single response may be
   * larger.
   */
  sessionReplyBytesMax: 1_048_576,
  /**
   * Bytes of replies waiting for the client of a stream beyond which the node reads no more from it and does
   * no more for it.
   */
  streamUnsentBytesMax: 4_194_304,
  /**
   * Bytes of answers to single requests that all clients of a node together have not read yet: dozens of the
   * largest, which a client that reads takes in a moment. `unreadSmallBytes`: an answer of at most this size
   * is always sent, since its refusal would be as large.
   */
  unreadBytesMax: 268_435_456,
  unreadSmallBytes: 1_024,
  /** Concurrent gRPC health watches. Each has a timer that polls for changes. */
  healthWatchesMax: 1_024,
  healthIntervalMs: 500,
  /** Operations in one message of a session stream. */
  sessionBatchOperationsMax: 8_192,

  /** Ordinary requests that start before other work gets a turn: 5 to 50 ms, depending on their API. */
  requestsPerTurnMax: 1_024,
  /**
   * Writes of one node's clients that may be in the log and not yet applied, in small puts: about a tenth of
   * a second of work. Each `costUnitBytes` of a write count as one more put.
   */
  proposedCostMax: 2_048,
  costUnitBytes: 4_096,
  /**
   * Milliseconds that a request may wait to start: well below the SDK's default timeout. After half of that,
   * further requests of its connection are rejected on arrival, which costs far less.
   */
  queuedMsMax: 2_000,
  /**
   * The queueing timeout behind writes that read many stored values: enough to move a full store to another
   * lease.
   */
  queuedBehindValuesMsMax: 30_000,
  /** Bytes of the requests that wait to start, and what each counts besides its keys and values. */
  queuedBytesMax: 268_435_456,
  queuedOverheadBytes: 1_024,
  /** Requests that start for each accepted connection while both wait: about as much CPU time for either. */
  requestsPerConnection: 4,
  /** Connections that may wait to be accepted. The kernel caps this at `net.core.somaxconn`. */
  listenBacklog: 16_384,

  /** Bytes and commands of one log entry: small enough to copy and fsync without a stall. */
  batchBytesMax: 1_048_576,
  /**
   * Bytes of an encoded log entry, checked before it is proposed: more than the largest request with raised
   * limits. Together with `peerBatchBytesMax`, it fits in one message between peers.
   */
  entryBytesMax: 12_582_912,
  // A limit of 128 lowers throughput by 10% with 100 puts in flight.
  batchCommandsMax: 512,
  /** Commands waiting at one node to be applied; beyond that, callers get OVERLOADED. */
  pendingCommandsMax: 200_000,
  /**
   * Pending requests failed per event-loop iteration after the leader is lost: about 10 ms for unary calls.
   */
  failedAtOnceMax: 512,
  /** Reads waiting at one node for a read index. */
  pendingReadsMax: 200_000,

  /**
   * Milliseconds that the resumption of a session waits at a node without a leader, and between two attempts:
   * long enough to replace a leader that was killed, short enough for the client to find a node that has one.
   */
  sessionLeaderWaitMs: 500,
  sessionLeaderRetryMs: 10,
  /**
   * Committed entries that a ready node may still have to apply: a busy one always has some. With more, it
   * has fallen seconds behind.
   */
  readyEntriesMax: 1_000,
  /**
   * Milliseconds that a stopping leader, after handing over, waits for its sessions to follow: they move
   * without a pause, since this node still serves them meanwhile.
   */
  sessionsFollowMs: 500,
  /**
   * The additional wait per session, and its overall maximum, in milliseconds: a large fleet moves at this
   * pace.
   */
  sessionLeaveMs: 2,
  sessionsLeaveMsMax: 2_500,

  /**
   * Milliseconds that a change unknown to older versions waits for members that have not announced their
   * version, and between two checks: the members of a new cluster do so as soon as it has a leader. Less than
   * clients wait for a response by default.
   */
  formatsWaitMs: 3_000,
  formatsPollMs: 50,

  /**
   * Milliseconds within which a session or watch ends after its token or permission was revoked or has
   * expired.
   */
  authPollMs: 500,
  /** Maximum number of users, and of roles; and of tokens. */
  authNamesMax: 10_000,
  authTokensMax: 100_000,
  /** Users, roles, passwords and tokens that are restored in one step: a millisecond or two to apply. */
  authRestoredMax: 256,
  /** Auth records read at once for a backup: a few milliseconds. */
  authSavedMax: 1_000,
  /** Lifetime in milliseconds of the token with which a backup is restored: longer than a restore takes. */
  restoringTokenTtlMs: 86_400_000,
  /**
   * Bytes of a password: a shorter one is found by brute force, and a longer one is no safer. etcd has no
   * minimum, so only `--password-bytes-min` applies to its API.
   */
  passwordBytesMin: 8,
  passwordBytesMax: 1_024,
  /**
   * Passwords checked at a time: each takes 32 MiB and one of the four pool threads for some tenths of a
   * second, and the syncs of the log need those threads as well. And how many may wait: the
   * logins of a large fleet that restarts.
   */
  passwordChecksMax: 2,
  passwordChecksWaitingMax: 4_000,
  /** Default and longest lifetime of a token that is issued for a password, in milliseconds. */
  loginTtlMs: 1_800_000,
  loginTtlMaxMs: 86_400_000,
  /** Tokens of etcd clients whose renewal a node remembers: about 20 MB. */
  renewedTokensMax: 100_000,
  /**
   * Wrong passwords for one user from one address, within `loginFailuresMs`, after which none is checked
   * until that time is over.
   */
  loginFailuresMax: 10,
  loginFailuresMs: 600_000,
  /**
   * The failure limit for one user from all addresses, and for one address across all users. Many people may
   * share an address.
   */
  loginFailuresManyMax: 100,
  /**
   * Failure counts kept; likewise users with the addresses of their successful logins, and known wrong
   * passwords: some MB each.
   */
  loginFailuresKept: 20_000,
  /**
   * For an issuer's keys at a URL: milliseconds between two fetches, and between two that look for an unknown
   * key; milliseconds within which the issuer must answer, and the maximum size of its answer in bytes.
   */
  issuerKeysPollMs: 300_000,
  issuerKeysUnknownKeyPollMs: 10_000,
  issuerKeysTimeoutMs: 5_000,
  issuerKeysBytesMax: 1_048_576,
  /** Tokens of an issuer whose verified signatures are remembered. */
  issuedTokensKept: 10_000,
  /**
   * Bytes of a file of audit records before the next is begun; files kept beside the newest; bytes that may
   * wait to be written.
   */
  auditFileBytesMax: 67_108_864,
  auditFilesKept: 9,
  auditWaitingBytesMax: 8_388_608,
  /** Milliseconds that a stopping node waits for its audit records to be written. */
  auditFlushMs: 1_000,
  /**
   * Refused calls without a user that are recorded per minute: some 40 MB a day, of the 640 MB that are kept.
   */
  auditAnonymousMax: 100,
  /**
   * Milliseconds between two attempts to carry out `quorate auth regain`: there may be no leader for a while.
   */
  claimRetryMs: 1_000,
  /** Rules of one role: each call is checked against all rules of its user. */
  authRulesMax: 1_000,

  /**
   * Milliseconds that a serializable read waits for its minimum revision before the node says that it is too
   * far behind: longer than a follower lags under load, no longer than the SDK waits by default.
   */
  minRevisionWaitMs: 5_000,

  /** Bytes of entries in one AppendEntries. */
  appendBytesMax: 1_048_576,
  /** Unanswered AppendEntries to one follower. */
  appendInFlightMax: 256,
  /** Bytes proposed and not committed at a leader; the last proposal may exceed it. */
  uncommittedBytesMax: 67_108_864,
  /** Bytes of recent log entries in memory. */
  logCacheBytesMax: 8_388_608,
  /**
   * Bytes of entries after which a group of the log takes no more: some milliseconds to write to the page
   * cache, and 80 MiB/s if a sync takes 50 ms.
   */
  logGroupBytes: 4_194_304,
  /** Messages that wait for one sync before the oldest is dropped: several windows of acknowledgements. */
  logGroupMessagesMax: 4_096,
  /** Bytes of entries that wait for a follower's disk before it ignores further ones: two full windows. */
  logQueueBytesMax: 67_108_864,
  /** Milliseconds by which a slow sync of a node's vote may extend its election timeout. */
  voteSyncMsMax: 5_000,
  /**
   * Bytes of committed entries applied before other work gets a turn, and keys that they may change or visit
   * before an entry is left half applied for a turn: some milliseconds.
   */
  applyBytesMax: 262_144,
  applyStepKeysMax: 1_024,
  /**
   * Committed entries that may wait before a node applies `applyCatchUpFactor` times as much in a turn. It
   * must apply faster than three nodes start writes, or its reads and keepalives would starve.
   */
  applyBacklogEntries: 4,
  applyCatchUpFactor: 4,
  /** Bytes of unanswered AppendEntries to one follower. */
  appendInFlightBytesMax: 33_554_432,
  /** Bytes of messages batched in one request to a peer; a single message may be larger. */
  peerBatchBytesMax: 2_097_152,
  /** Milliseconds for which a leader may keep a new commit index from a follower, to send it with entries. */
  commitNoticeHeldMs: 5,
  /** Milliseconds between two pings on a connection to a peer, and within which each must be answered. */
  peerPingMs: 5_000,
  /** Bytes of the metadata of a peer's call in frames: a handshake has some 500. */
  peerHelloBytesMax: 16_384,
  /** Bytes queued for one peer before messages are dropped; Raft sends them again. */
  peerQueueBytesMax: 67_108_864,
  /**
   * Queued bytes that are written to a peer's stream ahead. The rest waits here, where heartbeats and
   * keepalives can overtake it.
   */
  peerAheadBytesMax: 1_048_576,
  /**
   * Bytes of heartbeats and keepalives queued for one peer beyond `peerQueueBytesMax`: 10,000 or more of
   * them.
   */
  peerUrgentBytesMax: 1_048_576,
  /** Bytes of one piece of a snapshot. */
  snapshotChunkBytesMax: 1_048_576,
  /**
   * Milliseconds within which a piece of a snapshot must be acknowledged; otherwise the next follower gets
   * its turn.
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
   * Changes, leases or keys of a received state checked before other work gets a turn: some ten milliseconds.
   */
  snapshotVerifiedChangesMax: 1_024,
  /**
   * Milliseconds for which the copy is kept after a transfer broke off, so that it can resume: enough for a
   * reboot of the follower.
   */
  snapshotKeptMs: 120_000,
  /**
   * Milliseconds for which the log after a snapshot is kept once the follower has the snapshot, so that it
   * can catch up.
   */
  snapshotCatchUpMs: 30_000,

  /**
   * Milliseconds between two writes of the state to disk, each followed by a background sync, and changes
   * or bytes after which a write comes earlier: a millisecond or two to encode.
   */
  flushIntervalMs: 500,
  flushChangesMax: 2_048,
  flushBytesMax: 2_097_152,
  /** Rows of a state write that are encoded before yielding to the event loop. */
  stateStepRowsMax: 4_096,
  /**
   * Changes, and bytes of them, that may wait for the thread that writes the state. Further entries are not
   * applied until it has caught up.
   */
  unwrittenChangesMax: 65_536,
  unwrittenBytesMax: 16_777_216,
  /**
   * Bytes of a value that is kept in memory. A larger one stays in `state.db`, from where reading it costs
   * about as much as sending it. `valueCacheBytesMax` is for those that were read recently.
   */
  inlineValueBytesMax: 1_024,
  valueCacheBytesMax: 16_777_216,
  /** Bytes of SQLite's page cache, for each connection: enough for the inner pages of its trees. */
  sqliteCacheBytes: 2_097_152,
  /**
   * Bytes to which the write-ahead log of `state.db` shrinks after a burst: half a second of heavy writes.
   */
  stateLogBytesKept: 33_554_432,
  /** Bytes in the write-ahead log of the state from which a checkpoint precedes further background work. */
  stateCheckpointBytes: 16_777_216,
  /** Compacted changes that one transaction deletes: each may copy a few pages to the write-ahead log. */
  deletedChangesMax: 512,
  /** Milliseconds for which compacted changes are deleted before the next delta is written. */
  deletionRoundMs: 200,
  /** Milliseconds between two checks of the free disk space while the state is copied. */
  copySpaceIntervalMs: 10,
  /** Milliseconds without a complete checkpoint of the state after which a node warns, and warns again. */
  checkpointWarningMs: 60_000,
  /** The least age, in milliseconds, at which a committed entry that is not applied counts as a stall. */
  applyStallMsMin: 3_000,
  /**
   * Bytes that the scrub verifies after each periodic write of the state, which makes 8 MiB/s; and
   * milliseconds between two of its passes.
   */
  scrubRoundBytes: 4_194_304,
  scrubIntervalMs: 21_600_000,
  /**
   * `state.db` shrinks when its free pages exceed both these bytes and this share of the used ones, by
   * `vacuumRoundBytes` after each periodic write.
   */
  stateFreeBytesKept: 8_388_608,
  stateFreeShareKept: 0.25,
  vacuumRoundBytes: 8_388_608,
  /**
   * Minimum number of entries kept while a snapshot is being sent, as far as their bytes allow: ten times the
   * default of `--log-entries-kept`, some minutes of a busy cluster, in which the largest state can be sent
   * and read.
   */
  logEntriesHeldMin: 200_000,
  /**
   * Bytes of one segment file of the log: large enough that a new one is rare, small enough that dropped ones
   * soon free space and a new node takes little.
   */
  logSegmentBytes: 16_777_216,
  /** Milliseconds between two checks of the free disk space: one system call each. */
  diskSpaceIntervalMs: 1_000,
  /** Milliseconds after which a leader that is low on disk space or memory tries again to hand over. */
  diskSpaceHandOverMs: 5_000,
  /**
   * Milliseconds for which a member must have kept up without a break before the leader promotes it or hands
   * leadership to it: a node that comes and goes does not qualify. For leadership, the time doubles with each
   * such handover by this leader within the last `preferenceRememberedMs`.
   */
  steadyMs: 10_000,
  preferenceRememberedMs: 3_600_000,
  /** Milliseconds after which the autopilot retries a membership change that was refused. */
  autopilotRetryMs: 10_000,
  /**
   * Shares of `--space-bytes-max` from which the older half of the history, or all of it, is compacted early.
   */
  spaceTightRatio: 0.75,
  spaceFullRatio: 0.9375,
  /** Bytes of results a session keeps for retries: four of the largest responses. */
  sessionResultBytesMax: 16_777_216,

  /**
   * Revisions that one automatic compaction removes, unless space is low. Twice a
   * second, that is more than a cluster writes.
   */
  historyForgottenMax: 20_000,
  /** Versions that one log entry of an automatic compaction removes. Reads wait while it is applied. */
  compactionEntryVersions: 25_000,
  /** Versions of a key in one response of its history. */
  historyVersionsMax: 1_000,
  /**
   * Milliseconds for which a revision is kept for a client that has read one page of a list at that revision,
   * until it asks for the next: as long as a slow disk or network takes for one page. `historyHeldTotalMs`:
   * the overall limit, however many readers follow each other: many times what a backup of millions of keys
   * takes.
   */
  historyHeldMs: 60_000,
  historyHeldTotalMs: 3_600_000,
  /**
   * Revisions that a node holds for paging clients, keeping the oldest: far more than the number of
   * concurrent backups.
   */
  historyHeldMax: 64,
  /** Keys of a subtree counted before other work gets a turn: some milliseconds. */
  statKeysMax: 8_192,
  /**
   * Attempts to count a subtree, each at another revision, before the call fails because every one was
   * compacted meanwhile.
   */
  statAttemptsMax: 10,
  /**
   * States whose hash a node remembers, to compare them with the leader's: about a second of the highest
   * load.
   */
  stateHashesKept: 4_096,
  /** State comparisons that wait for responses, or for their index to be applied. */
  stateSamplesKept: 64,

  /** Locks whose next holder a node notifies: about 100 MB. Contenders for others read the queue instead. */
  awaitedLocksMax: 100_000,
  /** Watches of one stream. */
  watchesPerStreamMax: 10_000,
  /**
   * Watches of one etcd stream. etcd clients put all watches of a process on one stream. This many take about
   * 200 MB, and a tenth of a second to close.
   */
  etcdWatchesPerStreamMax: 250_000,
  /** Milliseconds between attempts to begin an etcd watch that waits for a leader. */
  watchStartRetryMs: 100,
  /**
   * Election timeouts without a leader during which etcd requests wait for one, and after which streams that
   * require a leader end: as many as in etcd.
   */
  etcdLeaderlessTimeouts: 3,
  /**
   * Milliseconds after which the JSON gateway closes an idle connection: far longer than any pool keeps one.
   */
  gatewayIdleMs: 3_600_000,
  /** Changes examined for a lagging watch, and bytes in them, before other work gets a turn. */
  watchCatchUpChangesMax: 1_024,
  watchCatchUpBytesMax: 1_048_576,
  /** Changes fetched at once while a watch catches up: even if all are large, they fit in memory. */
  watchCatchUpFetchMax: 256,
  /**
   * Bytes of events, or of a page of initial entries, in one reply of a watch; a single one may be larger.
   */
  watchReplyBytesMax: 1_048_576,
  /** Events in one reply of a watch, after which other work gets a turn: some ten milliseconds. */
  watchReplyChangesMax: 2_048,
  /** Entries in one page of a watch's initial snapshot. */
  watchInitialPageEntriesMax: 1_000,
  /**
   * Milliseconds within which a client with too many unread events must read some, or its watches are
   * cancelled: longer than any pause of a live program, short enough to free soon what waits for a dead one.
   */
  watchStalledMs: 60_000,
  /** Milliseconds between two checks of memory use: memory fills faster than a disk. */
  memoryPollMs: 200,

  /** Milliseconds without events after which a watch that asked for progress gets a progress notification. */
  watchProgressIntervalMs: 5_000,

  /**
   * Milliseconds between two checks of the certificate files: a connection with a revoked certificate lasts
   * no longer.
   */
  certificatesPollMs: 500,
  /** Milliseconds before a certificate's expiry from which the log warns of it once a day: thirty days. */
  certificateExpiryWarnedMs: 2_592_000_000,
  /**
   * Bytes of the revocation lists of a port: forty thousand certificates, read in about a tenth of a second.
   */
  revocationListsBytesMax: 2_097_152,
  /**
   * Open files that a node needs for itself. Of the others that the process may open, each port gets a share
   * for its connections, and at least `connectionsMin` if there are that many. `connectionsOfAddressShare`:
   * the part of a port's share that one address, or one IPv6 network, may use.
   */
  filesOfNode: 40,
  connectionsShares: { client: 0.7, peer: 0.1, http: 0.05 },
  connectionsMin: 32,
  connectionsOfAddressShare: 0.75,
  /** The limit on open files assumed where the system does not tell it. */
  openFilesUsual: 10_240,
  /** Milliseconds between two log lines about refused connections. */
  connectionsLogIntervalMs: 60_000,
  /**
   * Milliseconds within which a TLS handshake must complete, so that silent connections do not hold resources
   * for long.
   */
  tlsHandshakeMs: 10_000,
  /**
   * Milliseconds within which a client must say which protocol it speaks, where a port has several: long
   * enough for a connection in reserve.
   */
  firstBytesMs: 60_000,

  /** Bytes of log output that are kept while they cannot be written. */
  logWaitingBytesMax: 1_048_576,
  /** Slow requests and internal errors logged per second. Each log write blocks the event loop. */
  requestsLoggedMax: 10,

  /**
   * Traces in one log entry that are followed from node to node; the others cover only the node that was
   * asked.
   */
  tracesPerEntryMax: 16,
  /** Log entries whose traces a leader remembers for followers that are slow: some MB at most. */
  tracedEntriesMax: 1_024,
  /**
   * Ended spans that may wait to be sent, unless OTEL_BSP_MAX_QUEUE_SIZE is set: some MB. OpenTelemetry's
   * default.
   */
  spansWaitingMax: 2_048,
  /** Milliseconds that a stopping node waits for spans to be exported. */
  spansFlushMs: 1_000,

  /** Milliseconds between two checks whether a backup is due, and before a failed one is retried. */
  backupPollMs: 1_000,
  backupRetryMs: 60_000,
  /**
   * Keys that a backup reads at once: even if all values are large and come from disk, they fit in memory.
   */
  backupPageKeys: 32,
  /** Leases that a backup reads at once: about a millisecond. */
  backupPageLeases: 1_024,
  /** Characters of a backup after which other work gets a turn: a millisecond or so. */
  backupPieceLength: 65_536,
  /** Pieces of a backup between two checks of the free space on its disk: some MB. */
  backupSpaceCheckPieces: 64,
  /** Bytes of a physical backup that are read, hashed and sent at once: a millisecond or two. */
  physicalBackupPieceBytes: 1_048_576,
  /** Milliseconds between the empty responses that keep its client from timing out during the copy. */
  physicalBackupHeartbeatMs: 250,
  /** Milliseconds for which its client may read nothing: it holds disk space, and blocks other backups. */
  physicalBackupStalledMs: 60_000,
  /** Milliseconds after which a client should retry while the node sends another one. */
  physicalBackupRetryMs: 1_000,

  /**
   * The latest changes in which a report looks for the busiest subtrees, and how many of these it names: a
   * millisecond or two.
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

  /** Members of a cluster, learners included: one leader sends the whole log to each. */
  membersMax: 16,

  /** Milliseconds a graceful shutdown may take. */
  shutdownGraceMs: 5_000,
};

/**
 * The fixed limits that concern clients, operators or several parts of the server: name, unit, value, reason.
 * A limit that only one file uses is at the top of that file. What an operator may set is in
 * `options/server-options.ts`.
 */
export const bounds: Readonly<typeof values> = values;
