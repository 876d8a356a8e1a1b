/** The timeout and cancellation signal of a call. */
export interface Limits {
  /** The deadline, in milliseconds from now. */
  readonly timeoutMs: number;
  /** Cancels the call. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * Returns a function that gives the remaining timeout and the signal, so that several calls can share one
 * deadline.
 */
export function countDown({ timeoutMs, signal }: Limits): () => Limits {
  const deadline = performance.now() + timeoutMs;
  return () => ({ timeoutMs: Math.max(1, Math.ceil(deadline - performance.now())), signal });
}
