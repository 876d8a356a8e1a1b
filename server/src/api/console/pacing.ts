import { setTimeout } from "node:timers/promises";
import { RequestError } from "../../operations/errors.ts";

/** Runs `attempt`, and retries it if needed. */
export type Retry = <Response>(attempt: () => Promise<Response>) => Promise<Response>;

/** Maximum milliseconds that one request waits for the user's rate limit. The page times out after 15 s. */
const RATE_WAIT_MS_MAX = 8_000;

/**
 * Retries a rate-limited call once the user's rate limit allows. Without this, a route that makes several
 * calls could never complete under a low limit. Retries are queued so that they do not compete with each
 * other.
 */
export function withinRate(): Retry {
  const untilMs = performance.now() + RATE_WAIT_MS_MAX;
  let queue: Promise<unknown> = Promise.resolve();
  const withRetry = async <Response>(attempt: () => Promise<Response>): Promise<Response> => {
    for (;;) {
      try {
        return await attempt();
      } catch (thrown) {
        if (!isOverRate(thrown) || performance.now() + thrown.retryAfterMs > untilMs) throw thrown;
        await setTimeout(thrown.retryAfterMs);
      }
    }
  };
  return (attempt) =>
    attempt().catch((thrown: unknown) => {
      if (!isOverRate(thrown)) throw thrown;
      const response = queue.then(() => withRetry(attempt));
      queue = response.catch(() => undefined);
      return response;
    });
}

/** Whether a call was rejected by the user's rate limit. */
export function isOverRate(thrown: unknown): thrown is RequestError & { readonly retryAfterMs: number } {
  return thrown instanceof RequestError && thrown.code === "OVERLOADED" && thrown.retryAfterMs !== undefined;
}
