import type { QuorateErrorCode } from "#sdk";
import { hasCode } from "../../errors/has-code.ts";

/**
 * How long a request is retried while the cluster is unavailable, such as after a leader failure, in
 * milliseconds.
 */
const RETRY_TIMEOUT_MS = 60_000;
const PAUSE_MS = 250;

const passing: readonly QuorateErrorCode[] = [
  ...(["UNAVAILABLE", "NO_QUORUM", "OVERLOADED", "DEADLINE_EXCEEDED", "OUTCOME_UNKNOWN"] as const),
];

/** Retries an idempotent request while the cluster is unavailable. */
export async function withRetry<Result>(request: () => Promise<Result>): Promise<Result> {
  for (const sinceMs = performance.now(); ;) {
    try {
      return await request();
    } catch (error) {
      const isTransient = passing.some((code) => hasCode(error, code));
      if (!isTransient || performance.now() - sinceMs > RETRY_TIMEOUT_MS) throw error;
      await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
    }
  }
}
