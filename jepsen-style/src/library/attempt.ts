import { invalidArgument } from "../checks/input-error.ts";
import type { HistoryEvent } from "../history/event.ts";

/** The timeout and error classification for a call into user code. */
export interface AttemptOptions {
  /** Milliseconds after which the call's outcome counts as unknown. Default 10,000. */
  readonly timeoutMs?: number | undefined;
  /** Whether an error proves that the operation had no effect. By default the outcome is unknown. */
  readonly isFailure?: ((error: unknown) => boolean) | undefined;
}

/** A call on the system under test. */
export interface Invocation extends Pick<HistoryEvent, "f" | "key"> {
  /** The argument. */
  readonly input?: unknown;
}

/**
 * Validates an invocation from user code. Rejects `value` (the name in history files) in place of `input`,
 * since it would be silently ignored.
 */
export function validInvocation(source: string, invocation: Invocation): Invocation {
  if (typeof invocation?.f === "string" && ("input" in invocation || !("value" in invocation)))
    return invocation;
  throw invalidArgument(source, "{ f, key, input }", invocation);
}

type Attempt<Output> =
  | { readonly type: "ok"; readonly output: Output }
  | { readonly type: "fail" | "info"; readonly error: unknown };

const TIMEOUT_MS = 10_000;

/** Runs a call, and classifies its outcome. The signal is aborted at the timeout. */
export async function attempt<Output>(
  call: (signal: AbortSignal) => Output | PromiseLike<Output>,
  { timeoutMs = TIMEOUT_MS, isFailure }: AttemptOptions,
): Promise<Attempt<Output>> {
  const timeout = new AbortController();
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<never>((_, reject) => {
    if (timeoutMs === Number.POSITIVE_INFINITY) return;
    timer = setTimeout(() => {
      const error = new DOMException(`no result within ${timeoutMs} ms`, "TimeoutError");
      reject(error);
      timeout.abort(error);
    }, timeoutMs);
  });
  try {
    return { type: "ok", output: await Promise.race([late, call(timeout.signal)]) };
  } catch (error) {
    return { type: !timeout.signal.aborted && isFailure?.(error) ? "fail" : "info", error };
  } finally {
    clearTimeout(timer);
  }
}
