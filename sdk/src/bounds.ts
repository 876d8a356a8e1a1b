const values = {
  /**
   * Operations waiting for an answer, per client: beyond, calls fail with OVERLOADED instead of eating
   * memory.
   */
  pendingOperationsMax: 65_536,
  /**
   * Operations a client may issue while the result of a mutation it gave up is still kept for `outcome`:
   * until then the servers keep the results of all of them, too. Half of what may be pending, so that no
   * operation is refused because of it.
   */
  doubtSpanMax: 32_768,
  /** Writes in flight, at most: a few times what a node proposes at once. */
  writeWindowMax: 8_192,
  /** The same after a rejection, and the least under overload. */
  writeWindowMin: 32,
  /** Slower writes shrink that window: well below the default timeout. */
  writeLatencyTargetMs: 1_000,
  /** Operations in one message: larger ones gain nothing and delay the first answer. */
  batchOperationsMax: 512,
  /** Bytes in one message, about: stays far below gRPC's limit whatever the last operation adds. */
  batchBytesMax: 1024 * 1024,
  /** Bytes of one operation, about: a server could not receive more. */
  operationBytesMax: 12 * 1024 * 1024,
  /** Changes, and leases, in one batch of an import: the limit of the servers. */
  importItemsMax: 1_024,
  /**
   * UTF-16 units of a path, name or address, far less than would burst a message: clients of etcd may give a
   * key any 2 MiB, of which each byte can take three units in its name here.
   */
  textUnitsMax: 6_291_456,
  /** Operations and compares of a transaction, nested ones counted: more than any server takes. */
  txnPartsMax: 65_536,
  /** Depth of nested transactions: likewise. */
  txnDepthMax: 32,
  /** Resolution of operation deadlines and retries: one coarse timer instead of one per operation. */
  tickMs: 20,
  /**
   * How long at most a keepalive waits for one node before it tries another as well; with a short TTL, a
   * sixth of that. A sixth, so that if three of four nodes hang, the fourth is still asked in time.
   */
  keepAlivePatienceMaxMs: 2_000,
  /** How long to wait for a connection to one endpoint before trying the next. */
  dialTimeoutMs: 1_000,
  /** How long a dial waits for DNS before it uses the name's last known addresses. */
  lookupWaitMs: 100,
  /** Minimum interval between the lookups of a channel that cannot connect. */
  lookupIntervalMs: 1_000,
  /** Host names whose addresses a process remembers: far more than its clusters have. */
  knownHostsMax: 1_024,
  /**
   * The largest factor by which a session that found no node lengthens its wait for each: it doubles after
   * every round. An overloaded machine answers late, and clients that give up just before its answer would
   * only add to its load.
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
  /** Mean interval at which such a client checks whether its own cluster has returned. */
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
   * How long a node that owes answers may be silent before the session asks another one for a new leader: far
   * longer than a write takes, and short enough that the other is asked once it is elected. Doubles each time
   * there is none, up to the second bound, so that a merely slow cluster is not asked over and over.
   */
  silenceTimeoutMs: 500,
  silenceTimeoutMaxMs: 8_000,
  /** Sessions of a silent node that may turn to another one per second: see `FleetPacing`. */
  suspectingPerSecond: 20,
  /**
   * Sessions of a stopped node that move to another one per second: as many as the new one can welcome before
   * the waiting ones give up, dial again, and slow it down further.
   */
  reconnectingPerSecond: 500,
  /** Time within which all sessions begin to leave a stopping node: it does not wait much longer. */
  leaveMaxMs: 2_500,
  /** How long operations may fail with NO_QUORUM before the session looks for a node that has one. */
  noQuorumTimeoutMs: 300,
  /** How long a replaced stream may still deliver answers before they are asked for again on the new one. */
  drainTimeoutMs: 1_000,
  /** Minimum pause between the last attempts of a call whose time is running out. */
  lastTriesMs: 50,
  /** How long `close` waits for outstanding operations and for the session to end. */
  closeTimeoutMs: 2_000,
  /** Minimum time that an endpoint gets to answer a unary read before the next is asked. */
  unaryAttemptMs: 1_000,
  /** Pause after a failed login for the next token, made before the current one expires. */
  loginRetryMs: 60_000,
  /**
   * How often a client without a session asks for the members while it is in use: rarely enough to be no
   * load, often enough that members that move one after another do not all move in between.
   */
  membersRefreshMs: 5_000,
  /** How long that request may take: a node answers it from what it knows. */
  membersAskMs: 1_000,
  /** How long a client goes by its own clock before it asks a node for the time again. */
  clockRefreshMs: 60_000,
  /** Most milliseconds between two looks at a clock that somebody may set. */
  clockLookMs: 30_000,
  /** Watches on one connection: as many as a server takes. Further ones go on another. */
  connectionWatchesMax: 10_000,
  /** Events a watch buffers for a slow consumer; beyond, it is paused at the server and resumed later. */
  watchBufferEventsMax: 10_000,
  /** Bytes of the same buffer. */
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
  /** Bytes of their paths and values, about. While a cache reads everything again, it takes twice as much. */
  cacheBytesMax: 64 * 1024 * 1024,
  /** Metadata texts of a service instance: they are sent to all of its callers. */
  instanceMetadataMax: 64,
  /** UTF-16 units of the reason for which an instance is unhealthy: it is sent to all of its callers. */
  instanceReasonUnitsMax: 256,
  /** Partitions of a group of workers: their assignment is one value, and each is a lock. */
  partitionsMax: 10_000,
  /** Greatest weight of a worker relative to another. */
  partitionWeightMax: 1_000,
  /**
   * How often a transaction's function is called before it fails because what it reads changed each time:
   * even fifty clients that all want one key hardly ever need that many.
   */
  transactTriesMax: 300,
  /** Messages that a queue takes by default, about: hours of work, and far less than a store holds. */
  queueLengthMax: 100_000,
  /** Messages that one call of `consume` works on at a time. */
  queueConcurrencyMax: 1_000,
  /** Locks acquired together: it is done one after another, so more would take long. */
  lockedKeysMax: 100,
  /**
   * Parties of a barrier: they come in by one transaction, which has that many operations at most, and some
   * to spare.
   */
  barrierPartiesMax: 100,
  /** Nodes asked for in one page where the SDK itself walks a list. */
  listPageNodes: 1_000,
  /** Lower bound of timeouts and TTLs given by the application. */
  durationMinMs: 1,
  /** Upper bound of the same: a day. */
  durationMaxMs: 24 * 60 * 60 * 1000,
};

/** Every bound of the client that is not an option. */
export const bounds: Readonly<typeof values> = values;
