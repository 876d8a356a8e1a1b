const values = {
  /**
   * Interval between checks for a due backup, and the delay before retrying a failed one, in milliseconds.
   */
  backupPollMs: 1_000,
  backupRetryMs: 60_000,
  /**
   * Milliseconds without growth after which an import counts as finished. It outlasts a change of leader, at
   * which an import pauses.
   */
  backupSettleMs: 10_000,
  /** The longest wait for that, in milliseconds. A longer import gets a further backup when it has finished. */
  backupSettleMsMax: 120_000,
  /** A store counts as emptied if it once had more than this many times its present number of keys. */
  backupEmptiedFactor: 10,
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
  /** The bytes of a backup that are written between checks of free disk space. */
  backupSpaceCheckBytes: 2_097_152,
  /** Chunk size of a physical backup, in bytes. Reading, hashing and sending a chunk takes 1 to 2 ms. */
  physicalBackupPieceBytes: 1_048_576,
  /** The retry delay suggested to a client while another physical backup is in progress, in milliseconds. */
  physicalBackupRetryMs: 1_000,
};

/** The fixed limits on backups. */
export const backupBounds: Readonly<typeof values> = values;
