/** When a client stops waiting for a call. */
export interface Limits {
  /** The deadline, in milliseconds from now. */
  readonly timeoutMs: number;
  /** Cancels the call. */
  readonly signal?: AbortSignal | undefined;
}

/** Returns a function that gives what is left of the limits, for several calls that share them. */
export function countDown({ timeoutMs, signal }: Limits): () => Limits {
  const deadline = performance.now() + timeoutMs;
  return () => ({ timeoutMs: Math.max(1, Math.ceil(deadline - performance.now())), signal });
}
