const values = {
  /** The size at which the audit log is rotated. */
  auditFileBytesMax: 67_108_864,
  /**
   * Milliseconds between writes to the audit file. A write takes four jobs of the thread pool, which also syncs
   * the log.
   */
  auditPauseMs: 20,
  /** Milliseconds that a stopping node waits for its audit records to be written. */
  auditFlushMs: 1_000,

  /** Maximum number of bytes buffered while log output cannot be written. */
  logWaitingBytesMax: 1_048_576,
  /** Milliseconds that an exiting process waits for the reader of its log: half of Docker's grace period. */
  logExitWaitMs: 5_000,

  /**
   * Maximum number of finished spans queued for export, unless OTEL_BSP_MAX_QUEUE_SIZE is set. This is
   * OpenTelemetry's default, and takes a few MB.
   */
  spansWaitingMax: 2_048,
  /** Milliseconds that a stopping node waits for spans to be exported. */
  spansFlushMs: 1_000,

  /**
   * The CPU time in milliseconds above which an event-loop iteration counts as too long, since all clients
   * and peers wait for it. Also the minimum time for which the longest iteration is remembered, so that an
   * operator can still find the cause of a stall.
   */
  turnMsMax: 50,
  longestTurnKeptMs: 600_000,
};

/** The fixed limits on logs, traces and the audit log. */
export const observabilityBounds: Readonly<typeof values> = values;
