/** Options common to all asynchronous calls. */
export interface CallOptions {
  /**
   * The timeout in milliseconds, above 0, which overrides the client's `requestTimeoutMs`. There is no upper
   * limit, and Infinity disables the timeout.
   */
  readonly timeoutMs?: number | undefined;
  /**
   * Aborting this signal cancels the call. A mutation that may already have been sent then fails with
   * OUTCOME_UNKNOWN.
   */
  readonly signal?: AbortSignal | undefined;
}

/** Options of a mutation whose caller must learn the outcome, in order to undo an unwanted effect. */
export interface WithdrawOptions {
  /**
   * Once this signal is aborted, the call fails with Cancelled as soon as it is certain not to have been
   * applied. If it may have been applied, it continues until its outcome is known.
   */
  readonly withdraw?: AbortSignal | undefined;
}
