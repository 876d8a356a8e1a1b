/** The status of the backups that a node makes while it leads. */
export interface BackupReport {
  /** Milliseconds between two backups. */
  readonly everyMs: number;
  /**
   * Milliseconds since the latest backup started or, if there is none, since this node became leader.
   * Undefined on other nodes.
   */
  readonly ageMs: number | undefined;
  /** Failed backups since the node started. */
  readonly failures: number;
  /** Whether the last attempt failed. */
  readonly isFailing: boolean;
}
