import { DeadlineExceeded } from "./quorate-error.js";

const waitTimeouts = new WeakSet<object>();

/**
 * The error for a caller's timeout on something that other programs must do, such as releasing a lock. Unlike
 * the timeout of a request, it does not suggest that the cluster is unavailable.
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
