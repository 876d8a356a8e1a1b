import type { CallOptions } from "./call-options.ts";

/**
 * Returns a function that gives the remaining part of a timeout shared by several calls. Without a timeout,
 * each call uses its default.
 */
export function timeLeft({ timeoutMs }: CallOptions): () => Pick<CallOptions, "timeoutMs"> {
  if (timeoutMs === undefined) return () => ({});
  const endMs = performance.now() + timeoutMs;
  return () => ({ timeoutMs: Math.max(1, endMs - performance.now()) });
}
