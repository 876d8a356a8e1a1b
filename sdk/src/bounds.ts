const values = {
  /** Maximum pending operations per client. Further calls fail with OVERLOADED, to bound memory use. */
  pendingOperationsMax: 65_536,
  /**
   * How many further operations a client may issue while the result of an abandoned mutation is retained for
   * `outcome`. The servers retain all later results too. This is half the pending limit, so that it never
   * causes a rejection.
   */
  doubtSpanMax: 32_768,
  /** Maximum writes in flight: a few times the size of a node's proposal batch. */
  writeWindowMax: 8_192,
  /** The write window after a rejection, and its minimum under overload. */
  writeWindowMin: 32,
  /** Writes slower than this shrink the write window. Well below the default timeout. */
  writeLatencyTargetMs: 1_000,
  /** Maximum operations per message. Larger batches gain nothing and delay the first response. */
  batchOperationsMax: 512,
  /**
   * Approximate maximum bytes per message. It stays far below gRPC's limit even with a large last operation.
   */
  batchBytesMax: 1024 * 1024,
  /** Approximate maximum bytes per operation. A server could not receive more. */
  operationBytesMax: 12 * 1024 * 1024,
  /** Changes, and leases, in one batch of an import: the limit of the servers. */
  importItemsMax: 1_024,
  /**
   * Maximum UTF-16 units in a path, name or address, well within the message limit. An etcd key can have 2
   * MiB, and each byte can take three units when escaped.
   */
  textUnitsMax: 6_291_456,
  /** Operations and compares of a transaction, nested ones counted: more than any server takes. */
  txnPartsMax: 65_536,
  /** Maximum nesting depth of transactions, above any server's limit. */
  txnDepthMax: 32,
  /** Resolution of operation deadlines and retries: one coarse timer instead of one per operation. */
  tickMs: 20,
  /**
   * The longest time that a keepalive waits for one node before also trying another. With a short TTL it is a
   * sixth of the TTL, so that the fourth node is still tried in time if three hang.
   */
  keepAliveHedgeDelayMaxMs: 2_000,
  /** How long to wait for a connection to one endpoint before trying the next. */
  dialTimeoutMs: 1_000,
  /** How long a dial waits for DNS before it uses the name's last known addresses. */
  lookupWaitMs: 100,
  /** Minimum interval between the lookups of a channel that cannot connect. */
  lookupIntervalMs: 1_000,
  /** Host names whose addresses a process remembers: far more than its clusters have. */
  knownHostsMax: 1_024,
  /**
   * The maximum multiplier of the dial timeouts, which double after each failed round. An overloaded node
   * responds late, and clients that time out just before its response only add to its load.
   */
  dialTimeoutFactorMax: 4,
  /**
   * Sessions in a cluster above which they stay on their nodes instead of following the
   * leader. This many can reconnect within half a second.
   */
  largeFleetSessions: 256,
  /** `dialTimeoutMs` and `welcomeTimeoutMs` in a large fleet, where a retry only lengthens the queue. */
  largeFleetDialTimeoutMs: 2_500,
  largeFleetWelcomeTimeoutMs: 5_000,
  /** Overlapping attempts to resume a session: enough to get past a hung node, and few for busy ones. */
  racingDialsMax: 2,
  /** How long a dial runs alone, at least: longer than a healthy node takes, however short the TTL. */
  dialHeadStartMinMs: 200,
  /** Responses of another cluster after which a client with fewer endpoints considers its own replaced. */
  foreignResponsesMin: 3,
  /** Mean interval at which a client whose cluster was replaced checks whether the original has returned. */
  historyRecheckMs: 2_000,
  /**
   * How long a dial shared by several calls may last. Each call waits no longer than for a dial of its own.
   */
  sharedDialMs: 3_000,
  /** How long to wait for a session's welcome on a connected channel: a commit, perhaps behind others. */
  welcomeTimeoutMs: 2_000,
  /**
   * Pause between two moves of the stream to another endpoint: clients must not chase a leadership that
   * flaps.
   */
  moveIntervalMs: 1_000,
  /**
   * How long to wait before moving again to an endpoint that could not be reached, for example behind a NAT.
   */
  moveRetryMs: 30_000,
  /**
   * How long a node with pending requests may be silent before the session checks another node for a new
   * leader. It is far longer than a write, but short enough to find a new leader promptly. It doubles each
   * time the leader is unchanged, up to the maximum, so that a slow cluster is not probed repeatedly.
   */
  silenceTimeoutMs: 500,
  silenceTimeoutMaxMs: 8_000,
  /** Sessions of a silent node that may turn to another one per second: see `FleetPacing`. */
  suspectingPerSecond: 20,
  /**
   * How many sessions per second migrate from a stopped node. At a higher rate, dials would time out and be
   * retried, which slows the new node further.
   */
  reconnectingPerSecond: 500,
  /** Time within which all sessions begin to leave a stopping node: it does not wait much longer. */
  leaveMaxMs: 2_500,
  /** How long operations may fail with NO_QUORUM before the session looks for a node that has one. */
  noQuorumTimeoutMs: 300,
  /**
   * How long a replaced stream may still deliver responses before its requests are resent on the new stream.
   */
  drainTimeoutMs: 1_000,
  /** Minimum pause between the last attempts of a call whose time is running out. */
  lastTriesMs: 50,
  /** How long `close` waits for outstanding operations and for the session to end. */
  closeTimeoutMs: 2_000,
  /** Minimum time that an endpoint gets to respond to a unary read before the next is tried. */
  unaryAttemptMs: 1_000,
  /** Pause after a failed login for the next token, made before the current one expires. */
  loginRetryMs: 60_000,
  /**
   * How often an active client without a session refreshes the member list: rarely enough to add no load, and
   * often enough to follow a rolling replacement of all members.
   */
  membersRefreshMs: 5_000,
  /** The timeout for refreshing the member list, which a node serves from local state. */
  membersTimeoutMs: 1_000,
  /** How long a client goes by its own clock before it asks a node for the time again. */
  clockRefreshMs: 60_000,
  /** Maximum interval between checks of the wall clock, which may be adjusted at any time. */
  clockPollMs: 30_000,
  /** Maximum watches per connection, which is the server's limit. Further watches use another connection. */
  connectionWatchesMax: 10_000,
  /** Events a watch buffers for a slow consumer; beyond, it is paused at the server and resumed later. */
  watchBufferEventsMax: 10_000,
  /** Maximum bytes that a watch buffers for a slow consumer. */
  watchBufferBytesMax: 16 * 1024 * 1024,
  /** Bytes of the entries a watch's initial snapshot may hold before the watch fails with TOO_LARGE. */
  watchInitialBytesMax: 256 * 1024 * 1024,
  /** Bytes of the events of one revision that comes in parts before the watch fails with TOO_LARGE. */
  watchRevisionBytesMax: 256 * 1024 * 1024,
  /** Delay before an uncontended holder watches its entry. A briefer hold needs no watch. */
  ownWatchDelayMs: 20,
  /** How long a stream without watches is kept: acquiring a lock watches only for a moment. */
  idleWatchStreamMs: 5_000,
  /** How long a watch waits by default while no node serves it. */
  watchUnservedMs: 30_000,
  /**
   * Bytes, about, that a watch with `onCompacted: "relist"` may take for the keys it remembers before it
   * fails with TOO_LARGE: half a million keys.
   */
  watchKnownBytesMax: 128 * 1024 * 1024,
  /**
   * How often a watch reads the present entries, at first or for a relist, before it fails because history
   * was compacted in the meantime each time.
   */
  watchRelistAttemptsMax: 10,
  /** Keys that a cache holds by default: far more than a directory that a program reads as a whole. */
  cacheEntriesMax: 100_000,
  /**
   * The default limit on a cache's paths and values, in approximate bytes. A cache uses twice as much while
   * it reloads.
   */
  cacheBytesMax: 64 * 1024 * 1024,
  /** Maximum metadata entries of a service instance. They are sent to all of its clients. */
  instanceMetadataMax: 64,
  /** UTF-16 units of the reason for which an instance is unhealthy: it is sent to all of its callers. */
  instanceReasonUnitsMax: 256,
  /** Partitions of a group of workers: their assignment is one value, and each is a lock. */
  partitionsMax: 10_000,
  /** Greatest weight of a worker relative to another. */
  partitionWeightMax: 1_000,
  /**
   * Maximum attempts of an optimistic transaction. Even fifty clients contending for one key rarely need that
   * many.
   */
  transactTriesMax: 300,
  /** The default approximate limit on a queue's length: hours of work, but far below the store's capacity. */
  queueLengthMax: 100_000,
  /** Messages that one call of `consume` works on at a time. */
  queueConcurrencyMax: 1_000,
  /** Maximum keys in `lockAll`. They are acquired sequentially, so more would be slow. */
  lockedKeysMax: 100,
  /**
   * Maximum parties of a barrier. One transaction admits them all, so this is somewhat below the limit on its
   * operations.
   */
  barrierPartiesMax: 100,
  /** Nodes asked for in one page where the SDK itself walks a list. */
  listPageNodes: 1_000,
  /** Lower bound of timeouts and TTLs given by the application. */
  durationMinMs: 1,
  /** Upper bound of timeouts and TTLs given by the application: a day. */
  durationMaxMs: 24 * 60 * 60 * 1000,
};

/** Every bound of the client that is not an option. */
export const bounds: Readonly<typeof values> = values;
