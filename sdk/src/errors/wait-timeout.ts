import { DeadlineExceeded } from "./quorate-error.ts";

/** A property, so that it survives a copy of the error, and every build of the SDK recognizes it. */
const mark = Symbol.for("quorate.wait-timeout");

/**
 * Builds the error for a timeout while waiting for another client, for example to release a lock. Unlike a
 * request timeout, it does not indicate that the cluster is unavailable.
 */
export function waitTimeout(message: string): DeadlineExceeded {
  return Object.defineProperty(new DeadlineExceeded(message), mark, { value: true });
}

/** Whether {@link waitTimeout} created this error. */
export function isWaitTimeout(error: unknown): boolean {
  return error instanceof DeadlineExceeded && mark in error;
}
