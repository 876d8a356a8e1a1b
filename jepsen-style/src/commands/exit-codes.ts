/** The exit codes for a check or a run. */
export const EXIT_CODES = {
  /** Linearizable. */
  ok: 0,
  /** Not linearizable. */
  illegal: 1,
  /** The check was undecided, or the run was inconclusive. */
  unknown: 2,
  /** The input cannot be used. */
  input: 3,
  /**
   * The test harness failed, for example because the servers did not start. This is not a verdict on the
   * cluster.
   */
  harness: 4,
} as const;
