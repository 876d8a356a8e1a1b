import { MEMBERS_MAX } from "#common/member-limit";

const values = {
  /**
   * The lease count from which session keepalives are batched, and the maximum batching delay in
   * milliseconds.
   */
  keepAlivesGatheredLeasesMin: 1_000,
  keepAlivesGatheredMs: 100,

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
  /**
   * The longest interval between log entries while keys with a TTL exist, in milliseconds. A change of leader
   * prolongs those keys by at most this and the outage.
   */
  elapsedTimeEntryMs: 30_000,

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
   * Maximum number of committed but unapplied entries for a node to count as ready. A busy node always has
   * some; more than this means it is seconds behind.
   */
  readyEntriesMax: 1_000,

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
  /**
   * Maximum milliseconds that a leader delays sending a new commit index, in order to piggyback it on
   * entries.
   */
  commitNoticeHeldMs: 5,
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
   * bytes that triggers an earlier flush. Each flush rewrites the row of every session that has written, so
   * that number of changes is well above the size of a usual fleet.
   */
  flushIntervalMs: 500,
  flushChangesMax: 8_192,
  flushBytesMax: 4_194_304,
  /** Older results that a flush rewrites for each interval by which the next is delayed: about 1 MB. */
  flushResultsPerInterval: 16_384,
  /** Maximum number of intervals by which they delay a flush, and with it the trimming of the log. */
  flushSkippedIntervalsMax: 8,
  /**
   * Maximum number and total size of changes queued for the state writer thread. At either limit, applying
   * entries pauses until the thread catches up.
   */
  unwrittenChangesMax: 65_536,
  unwrittenBytesMax: 16_777_216,
  /**
   * A node logs a warning each time this many milliseconds pass without a complete checkpoint of the state.
   */
  checkpointWarningMs: 60_000,
  /** Minimum time in milliseconds that a committed entry must remain unapplied to count as a stall. */
  applyStallMsMin: 3_000,
  /**
   * Minimum number of log entries retained while a snapshot is being sent, subject to the byte limit. This is
   * ten times the default of `--log-entries-kept`, or a few minutes of heavy traffic, which is enough to send
   * and load the largest state.
   */
  logEntriesHeldMin: 200_000,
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
   * Maximum number of revisions removed per automatic compaction, unless space is low. At two compactions per
   * second, this exceeds a cluster's write rate.
   */
  historyForgottenMax: 20_000,
  /**
   * Maximum number of versions removed per log entry of an automatic compaction. Reads wait while the entry
   * is applied.
   */
  compactionEntryVersions: 25_000,
  /**
   * Maximum number of revisions protected from compaction for paging clients; the oldest take priority. This
   * far exceeds the number of concurrent backups.
   */
  historyHeldMax: 64,
  /**
   * The number of recent state hashes kept for comparison with the leader's: about a second's worth at peak
   * load.
   */
  stateHashesKept: 4_096,
  /** Maximum number of state hash comparisons waiting for responses, or for their log index to be applied. */
  stateSamplesKept: 64,

  /** Watches that lag by more revisions, about 10 ms of scanning, all share the same scans. */
  watchRecentRevisions: 4_096,
  /**
   * Maximum number of changes per fetch while a watch catches up. Low enough to fit in memory even if all are
   * large.
   */
  watchCatchUpFetchMax: 256,
  /**
   * Maximum number of events per watch reply (about 10 ms), after which the node yields to the event loop.
   */
  watchReplyChangesMax: 2_048,
  /** Milliseconds between two checks of memory use: memory fills faster than a disk. */
  memoryPollMs: 200,

  /** Milliseconds without events after which a watch that asked for progress gets a progress notification. */
  watchProgressIntervalMs: 5_000,

  /**
   * Maximum number of traces per log entry that are propagated to other nodes. Further traces cover only the
   * node that received the request.
   */
  tracesPerEntryMax: 16,
  /**
   * Maximum number of log entries whose trace contexts a leader keeps for slow followers (a few MB at most).
   */
  tracedEntriesMax: 1_024,

  /** Maximum number of cluster members, including learners. */
  membersMax: MEMBERS_MAX,
};

/** The fixed limits on the Raft loop and the parts that it drives. */
export const nodeBounds: Readonly<typeof values> = values;
