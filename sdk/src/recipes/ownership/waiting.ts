import { withCallers } from "../../errors/callers.ts";
import { duration } from "../../errors/duration.ts";
import { Cancelled } from "../../errors/quorate-error.ts";
import { waitTimeout } from "../../errors/wait-timeout.ts";
import { onAbort } from "../../process/abort-listeners.ts";
import { Deadline } from "../../process/deadline.ts";
import { LightAbortController } from "../../process/light-abort-controller.ts";
import type { AcquireOptions } from "./options.ts";
import type { RecipeClient } from "./recipe-client.ts";
import type { WaitAccount } from "./wait-account.ts";

/** The errors that ended a wait before any abort. A set, because `lockAll` nests one wait in another. */
const keptErrors = new WeakSet<Error>();

/** Makes `whileWaiting` report `error` even if a timeout or abort interrupts the cleanup that follows it. */
export function keepDespiteAbort(error: unknown): void {
  if (error instanceof Error) keptErrors.add(error);
}

/** Wraps a listener so that it is called at most once. */
export function atMostOnce(listener: (() => void) | undefined): (() => void) | undefined {
  let wasCalled = false;
  return (
    listener &&
    (() => {
      if (wasCalled) return;
      wasCalled = true;
      listener();
    })
  );
}

/**
 * Runs `work`, which acquires `key`. Rejects with Cancelled on abort, DeadlineExceeded on timeout, and
 * SessionExpired, HistoryChanged or Closed if the session ends. `account` explains a timeout.
 */
export async function whileWaiting<T>(
  client: RecipeClient,
  key: string,
  { signal, timeoutMs = Number.POSITIVE_INFINITY }: AcquireOptions,
  work: (stop: AbortController) => Promise<T>,
  account?: WaitAccount,
): Promise<T> {
  const stop = new LightAbortController();
  const abort = (): void =>
    stop.abort(new Cancelled(`${key}: aborted while waiting`, { cause: signal?.reason }));
  const lapse = client.onLapse((reason) => {
    // Keep waiting if the expiry is unconfirmed: the session may recover, and the queue entry is verified
    // before the lock is granted.
    if (client.state === "expired" || client.state === "closed") stop.abort(reason);
  });
  if (signal?.aborted) abort();
  const forget = signal === undefined ? undefined : onAbort(signal, abort);
  let late: string | undefined;
  const deadline = new Deadline(timeoutMs, () => {
    if (stop.signal.aborted) return;
    late = `${key}: not acquired within ${duration(timeoutMs)}`;
    stop.abort(client.lastError(late) ?? waitTimeout(late));
  });
  try {
    return await work(stop);
  } catch (error) {
    if (error instanceof Error && keptErrors.has(error)) return client.boundary.rethrow(withCallers(error));
    // The contender has left the queue by now, so the explanation delays nobody else.
    if (late !== undefined && account !== undefined) {
      throw withCallers(await account.explain(late, signal));
    }
    // After an abort, throw the abort reason instead of the error that the abort caused.
    return client.boundary.rethrow(withCallers(stop.signal.aborted ? stop.signal.reason : error));
  } finally {
    deadline.cancel();
    account?.cancel();
    lapse();
    forget?.();
  }
}
