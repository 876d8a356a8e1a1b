import { DeadlineExceeded } from "./quorate-error.js";

const waitTimeouts = new WeakSet<object>();

/**
 * Builds the error for a timeout while waiting for another client, for example to release a lock. Unlike a
 * request timeout, it does not indicate that the cluster is unavailable.
 */
export function waitTimeout(message: string): DeadlineExceeded {
  const error = new DeadlineExceeded(message);
  waitTimeouts.add(error);
  return error;
}

/** Whether {@link waitTimeout} created this error. */
export function isWaitTimeout(error: unknown): boolean {
  return error instanceof DeadlineExceeded && waitTimeouts.has(error);
}
