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
