const values = {
  /** Rows of a state write that are encoded before yielding to the event loop. */
  stateStepRowsMax: 4_096,
  /** Size of SQLite's page cache per connection, in bytes. Enough for the interior B-tree pages. */
  sqliteCacheBytes: 2_097_152,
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
   * The size of a log segment file: large enough that rotation is rare, and small enough that compaction
   * frees space promptly and a new node uses little disk.
   */
  logSegmentBytes: 16_777_216,
  /**
   * The size of the segments in which a log continues after a lost one. Deleted files keep their space until
   * then, so these must fit on a nearly full disk.
   */
  logRepairSegmentBytes: 1_048_576,
};

/** The fixed limits on the log and the state on disk. */
export const storageBounds: Readonly<typeof values> = values;
