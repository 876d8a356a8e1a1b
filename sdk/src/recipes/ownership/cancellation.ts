import { propertyOf } from "../../errors/property.ts";
import { QuorateError } from "../../errors/quorate-error.ts";
import { errorsIn } from "../../errors/suppressed.ts";

/** How libraries mark a cancellation: Node.js, the DOM, axios, got and undici, among others. */
const cancellationNames = /(?:Abort|Aborted|Cancel|Cancell?ed|Cancell?ation)(?:Error|Exception)$/;
const cancellationCodes: ReadonlySet<unknown> = new Set([
  "ABORT_ERR",
  "ERR_ABORTED",
  "ERR_CANCELED",
  "ECANCELED",
  "UND_ERR_ABORTED",
]);

/** The number of causes to follow. A chain may be circular. */
const CAUSES_MAX = 8;

/**
 * Whether work only obeyed its aborted signal. Any error of the SDK counts, since calls fail in many ways once
 * a lock is lost. Such an end is never reported.
 */
export function isCancellation(thrown: unknown, signal: AbortSignal): boolean {
  return errorsIn(thrown).every((error) => error instanceof QuorateError || isCausedByAbort(error, signal));
}

/** Whether an error or one of its causes is the signal's reason, or what a library throws for an abort. */
export function isCausedByAbort(thrown: unknown, { reason }: AbortSignal): boolean {
  let error = thrown;
  for (let depth = 0; depth <= CAUSES_MAX && error !== undefined; depth += 1) {
    const name = propertyOf(error, "name");
    if (error === reason || cancellationCodes.has(propertyOf(error, "code"))) return true;
    if (typeof name === "string" && cancellationNames.test(name)) return true;
    error = propertyOf(error, "cause");
  }
  return false;
}
