import { AssertionError } from "node:assert";
import { performance as realClock } from "node:perf_hooks";

/** How long a test waits, in milliseconds. It only detects a hang, so a busy machine does not reach it. */
export const WAIT_TIMEOUT_MS = 60_000;
/** The polling interval of a synchronous condition, which reads the state of this process. */
const LOCAL_POLL_MS = 5;
/** Bounds of an asynchronous condition's interval. It grows during a wait, since polls load the nodes. */
const POLL_MS_MIN = 50;
const POLL_MS_MAX = 250;
/** The first and the last timeout of {@link withGrowingTimeout}. */
const GROWING_MS_MIN = 500;
const GROWING_MS_MAX = 16_000;
/** The message of vitest's `rejects` for a promise that was fulfilled. */
const UNEXPECTED_SUCCESS = /^promise resolved .* instead of rejecting/s;

/**
 * Polls until `holds` returns a truthy value, and resolves with it. An error from `holds` ends the wait. The
 * polls follow the test's clock, which may be fake; the timeout is in real time.
 *
 * @param what What the test waits for, for the error message.
 * @param timeoutMs Only for a bound that users are promised, or for work that is known to take minutes.
 */
export async function eventually<T>(
  holds: () => T | PromiseLike<T>,
  what: string | (() => string) = String(holds),
  timeoutMs = WAIT_TIMEOUT_MS,
): Promise<NonNullable<T>> {
  const beganMs = realClock.now();
  for (;;) {
    // The last poll begins after the timeout, in case the process was paused.
    const waitedMs = realClock.now() - beganMs;
    const result = holds();
    const isAsync = isThenable(result);
    const value = isAsync ? await result : result;
    if (value) return value;
    if (waitedMs > timeoutMs) {
      const message = `waited ${timeoutMs} ms in vain for ${typeof what === "string" ? what : what()}`;
      throw new AssertionError({ message });
    }
    await sleep(isAsync ? Math.min(Math.max(POLL_MS_MIN, waitedMs / 10), POLL_MS_MAX) : LOCAL_POLL_MS);
  }
}

/** Waits with {@link eventually} until `assertions` throws no error. A timeout reports the last error. */
export async function eventuallyPasses(assertions: () => unknown): Promise<void> {
  let lastError: unknown;
  const fails = (error: unknown): boolean => {
    lastError = error;
    return false;
  };
  const passes = (): boolean | Promise<boolean> => {
    try {
      const result = assertions();
      return isThenable(result) ? Promise.resolve(result).then(() => true, fails) : true;
    } catch (error) {
      return fails(error);
    }
  };
  await eventually(passes).catch(() => Promise.reject(lastError));
}

/**
 * Runs assertions on a call that must get somewhere before its timeout ends it. The timeout begins short, and
 * doubles while they fail, so that a busy machine only takes longer. Rejects with the last error, or at
 * once if a call that must be rejected succeeds, which no timeout explains.
 */
export async function withGrowingTimeout(assertions: (timeoutMs: number) => Promise<unknown>): Promise<void> {
  for (let timeoutMs = GROWING_MS_MIN; timeoutMs < GROWING_MS_MAX; timeoutMs *= 2) {
    try {
      return void (await assertions(timeoutMs));
    } catch (error) {
      if (error instanceof Error && UNEXPECTED_SUCCESS.test(error.message)) throw error;
    }
  }
  await assertions(GROWING_MS_MAX);
}

/** An assertion on a promise returns a thenable that is no `Promise`. */
function isThenable<T>(value: T | PromiseLike<T>): value is PromiseLike<T> {
  return typeof value === "object" && value !== null && "then" in value;
}

export function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}
