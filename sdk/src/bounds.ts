const values = {
  /** Maximum pending operations per client. Further calls fail with OVERLOADED, to bound memory use. */
  pendingOperationsMax: 65_536,
  /**
   * After a mutation fails with OutcomeUnknown, the servers keep its result for `outcome()` until the client
   * has issued this many more operations. They must keep all later results too. This is half of
   * `pendingOperationsMax`, so that it never causes a rejection.
   */
  doubtSpanMax: 32_768,
  /** Maximum writes in flight: a few times the size of a node's proposal batch. */
  writeWindowMax: 8_192,
  /** The limit on writes in flight (the write window) after a rejection, and its minimum under overload. */
  writeWindowMin: 32,
  /**
   * Writes that wait longer in their node's queue shrink the write window. Well below the default timeout.
   */
  writeQueuedMaxMs: 500,
  /** Maximum operations per message. Larger batches gain nothing and delay the first response. */
  batchOperationsMax: 512,
  /**
   * Approximate maximum bytes per message. It stays far below gRPC's limit even with a large last operation.
   */
  batchBytesMax: 1024 * 1024,
  /** Approximate maximum bytes per operation. A server could not receive more. */
  operationBytesMax: 12 * 1024 * 1024,
  /** Maximum number of changes, and of leases, in one import batch. This is the server's limit. */
  importItemsMax: 1_024,
  /**
   * Maximum UTF-16 units in a path, name or address, well within the message limit. An etcd key can have 2
   * MiB, and each byte can take three units when escaped.
   */
  textUnitsMax: 6_291_456,
  /**
   * Maximum number of operations and compares in a transaction, including nested ones. It is above any
   * server's limit.
   */
  txnPartsMax: 65_536,
  /** Maximum nesting depth of transactions, above any server's limit. */
  txnDepthMax: 32,
  /** Resolution of operation deadlines and retries: one coarse timer instead of one per operation. */
  tickMs: 20,
  /** Bytes of results above which an idle session acknowledges them at once, not at its next keepalive. */
  idleResultBytesMax: 65_536,
  /**
   * The longest time that a keepalive waits for one node before also trying another. With a short TTL it is a
   * sixth of the TTL, so that the fourth node is still tried in time if three hang.
   */
  keepAliveHedgeDelayMaxMs: 2_000,
  /** How long a new client waits at an address before it tries whether that also leads to another node. */
  redialMs: 1_000,
  /** How long an attempt may have no response before it is pinged, and the interval of repeated requests. */
  repeatMs: 1_000,
  /** A dial, a ping or a hello that has taken this long is slow, and errors name it. */
  slowAttemptMs: 1_000,
  /** The longest delay between the dials of a client whose handshakes achieve nothing. */
  dialDelayMaxMs: 4_000,
  /** How long a node needs to commit a new session, even if it must first wait for an election. */
  sessionCreationMs: 1_400,
  /** How long a node may take for a handshake, as in gRPC's backoff protocol. */
  handshakeTimeoutMs: 20_000,
  /** Fruitless handshakes after which a client backs off. They are enough to try seven nodes. */
  dialBurst: 8,
  /** The mean interval between refused dials. Otherwise each call of a busy client would dial. */
  dialIntervalMs: 50,
  /** A client that has been served for this long without a failure opens a spare connection. */
  quietMs: 2_000,
  /** The largest factor by which timeouts lengthen a client's waits. A silent node then gets 16 s. */
  patienceMax: 32,
  /** The same once the client is served again, so that it notices a further fault within 8 s. */
  servedPatienceMax: 8,
  /** How long a node without a quorum holds a hello. It reports meanwhile, so a long time does no harm. */
  helloHoldMs: 600_000,
  /** The same behind a balancer, where each further hello needs a connection of its own. */
  balancerHelloHoldMs: 4_000,
  /**
   * How long a response shows that its connection works. gRPC's pings keep a connection open in a NAT, but
   * not while the process is frozen, as between the invocations of a serverless function.
   */
  evidenceMs: 20_000,
  /**
   * How many calls a client cancels on one connection. A node closes the connection after about a thousand
   * in quick succession, to defend itself against floods of resets.
   */
  connectionCancellationsMax: 500,
  /** The longest pause between the dials of spares that fail or are lost. */
  sparePauseMaxMs: 120_000,
  /** Maximum number of host names whose addresses a process caches. */
  knownHostsMax: 1_024,
  /** In a cluster with at most this many sessions, even idle sessions move to the leader. */
  smallFleetSessions: 16,
  /**
   * In a cluster with more sessions than this (a "large fleet"), sessions stay on their nodes instead of
   * moving to the leader. This many can reconnect within half a second.
   */
  largeFleetSessions: 256,
  /**
   * The same limit for sessions that are distant from every node, and so save a long round trip on each
   * write. This many can reconnect within a quarter of the default TTL.
   */
  largeDistantFleetSessions: 1_024,
  /** Delay before another endpoint is dialled concurrently. A healthy, near node responds sooner. */
  dialHeadStartMs: 200,
  /**
   * Round trips up to this long count as near, and smaller differences between nodes are ignored. It is above
   * the distance between the zones of a region, and above the noise of a busy machine.
   */
  nearMs: 10,
  /** How many sessions of a cluster open a spare in one second. */
  sparesPerSecond: 20,
  /**
   * Minimum number of responses from a different cluster before a client concludes that its cluster was
   * replaced.
   */
  foreignResponsesMin: 3,
  /**
   * How long a client's only address may lead to a different cluster before its session and watches end, and
   * the first interval after which the client then checks whether the original has returned.
   */
  historyRecheckMs: 2_000,
  /**
   * The intervals double up to this mean. Each check tries every endpoint, for as long as the client runs.
   */
  historyRecheckMaxMs: 12_000,
  /**
   * How long a failing watch stream is kept although an endpoint leads to a different cluster. This outlasts
   * an election or a pause of its node. The connection to a machine that has lost power stays open far
   * longer.
   */
  failingWatchKeptMs: 8_000,
  /**
   * Minimum interval between moves of the session stream to another endpoint, in case leadership changes
   * rapidly.
   */
  moveIntervalMs: 1_000,
  /**
   * How long a client avoids an endpoint that failed, is unreachable (for example behind a NAT) or is far
   * away, before it considers that endpoint again.
   */
  moveRetryMs: 30_000,
  /**
   * How long a client waits for a response or a heartbeat, and then for any data before it looks for another
   * node. Twice this leaves half of the promised two seconds for finding one.
   */
  silenceTimeoutMs: 500,
  /**
   * How many clients of one node leave it in one second. A higher rate would make the other nodes late,
   * and their clients would dial too.
   */
  reconnectingPerSecond: 500,
  /**
   * Maximum delay before a session leaves a node that is shutting down. The node does not wait much longer
   * than this.
   */
  leaveMaxMs: 2_500,
  /** The minimum delay between retries when a call is close to its deadline. */
  lastTriesMs: 50,
  /**
   * How long `close` waits for outstanding operations and for the session to end. If the operations take all
   * of that time, the end of the session gets half as long again.
   */
  closeTimeoutMs: 2_000,
  /** Delay before retrying a failed token refresh while the current token is still valid. */
  loginRetryMs: 60_000,
  /**
   * How often an active client without a session refreshes the member list: rarely enough to add no load, and
   * often enough to follow a rolling replacement of all members.
   */
  membersRefreshMs: 5_000,
  /** How long a client relies on a reading of the cluster's clock or its own. Either may be adjusted. */
  clockRefreshMs: 30_000,
  /** Maximum watches per stream, which is the server's limit. Further watches use another stream. */
  connectionWatchesMax: 10_000,
  /**
   * Maximum events that a watch buffers for a slow consumer. Beyond this, the watch is paused at the server
   * and resumed later.
   */
  watchBufferEventsMax: 10_000,
  /** Maximum bytes that a watch buffers for a slow consumer. */
  watchBufferBytesMax: 16 * 1024 * 1024,
  /** Maximum size of a watch's initial snapshot in bytes. Beyond this, the watch fails with TOO_LARGE. */
  watchInitialBytesMax: 256 * 1024 * 1024,
  /**
   * Maximum size in bytes of one revision's events when they span several messages. Beyond this, the watch
   * fails with TOO_LARGE.
   */
  watchRevisionBytesMax: 256 * 1024 * 1024,
  /**
   * The default wait of `withLock` and `lockDetached`. It is three times the default session TTL, so that a
   * waiter outlasts a holder that has crashed.
   */
  lockWaitMs: 30_000,
  /**
   * Delay before the holder of an uncontended lock starts watching its own key. Locks released sooner need no
   * watch, which costs as much as the lock itself. It is longer than most requests hold a lock, and shorter
   * than an operator takes to break one.
   */
  ownWatchDelayMs: 250,
  /**
   * How long an idle watch stream stays open, so that the brief watches of lock acquisitions can reuse it.
   */
  idleWatchStreamMs: 5_000,
  /** The default time for which a watch keeps retrying while no node can serve it. */
  watchUnservedMs: 30_000,
  /**
   * Approximate memory limit for the keys tracked by a watch with `onCompacted: "relist"`, enough for half a
   * million keys. Beyond this, the watch fails with TOO_LARGE.
   */
  watchKnownBytesMax: 128 * 1024 * 1024,
  /**
   * Maximum attempts of a watch to list the current entries, initially or for a relist, when compaction keeps
   * interrupting the listing.
   */
  watchRelistAttemptsMax: 10,
  /** Default maximum number of keys in a cache. */
  cacheEntriesMax: 100_000,
  /**
   * The default limit on a cache's paths and values, in approximate bytes. A cache uses twice as much while
   * it reloads.
   */
  cacheBytesMax: 64 * 1024 * 1024,
  /** Maximum metadata entries of a service instance. They are sent to all of its clients. */
  instanceMetadataMax: 64,
  /**
   * Maximum partitions per worker group. The whole assignment is stored in one value, and each partition
   * needs a lock.
   */
  partitionsMax: 10_000,
  /** The maximum relative weight of a worker. */
  partitionWeightMax: 1_000,
  /**
   * Maximum attempts of an optimistic transaction. Even fifty clients contending for one key rarely need that
   * many.
   */
  transactTriesMax: 300,
  /** The default approximate limit on a queue's length: hours of work, but far below the store's capacity. */
  queueLengthMax: 100_000,
  /** Maximum number of messages that one `consume` call processes concurrently. */
  queueConcurrencyMax: 1_000,
  /** Maximum keys in `lockAll`. As a fence, each takes one of the 128 operations of a transaction. */
  lockedKeysMax: 100,
  /**
   * Maximum parties of a barrier. One transaction admits them all, so this is somewhat below the limit on its
   * operations.
   */
  barrierPartiesMax: 100,
  /** Page size, in keys, of the SDK's internal listings. */
  listPageNodes: 1_000,
  /** Lower bound of timeouts and TTLs given by the application. */
  durationMinMs: 1,
  /** Upper bound of timeouts and TTLs given by the application: a day. */
  durationMaxMs: 24 * 60 * 60 * 1000,
  /** Upper bound of the TTL of a put, as the servers have it: a leap year. */
  keyTtlMaxMs: 366 * 24 * 60 * 60 * 1000,
};

/** The client's fixed limits and timeouts. */
export const bounds: Readonly<typeof values> = values;
