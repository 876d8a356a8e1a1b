import { duration } from "../../errors/duration.ts";
import { Cancelled, Compacted, type DeadlineExceeded, InvalidArgument } from "../../errors/quorate-error.ts";
import { waitTimeout } from "../../errors/wait-timeout.ts";
import type { Entry } from "../../kv/entry.ts";
import type { ReadOptions } from "../../kv/options.ts";
import type { GetOutcome } from "../../kv/outcome.ts";
import { onAbort } from "../../process/abort-listeners.ts";
import { retryTemporary } from "../../process/retry.ts";
import { untilDeadline } from "../../process/timeout.ts";
import type { Watch, WatchOptions } from "../../watch/watch-event.ts";
import type { AcquireOptions } from "../ownership/options.ts";

/** The client methods that `until` uses. They keep working when the session is replaced. */
export interface ConditionClient {
  /** Reads a key, and also returns the revision of the read. */
  read(path: string, options: ReadOptions): Promise<GetOutcome>;
  watch(path: string, options?: WatchOptions): Watch;
}

/**
 * A synchronous predicate on a key. It is called with each state of the key in order, and with undefined
 * while the key does not exist.
 */
export type Condition = (entry: Entry | undefined) => boolean;

/**
 * Waits until a key satisfies a condition. The condition sees every state of the key, starting with the
 * current one. If intermediate states were compacted, it continues from the latest state.
 */
export async function untilHolds(
  client: ConditionClient,
  path: string,
  holds: Condition,
  { signal, timeoutMs = Number.POSITIVE_INFINITY }: AcquireOptions,
): Promise<Entry | undefined> {
  const stop = new AbortController();
  const abort = (): void =>
    stop.abort(new Cancelled(`until ${path}: aborted while waiting`, { cause: signal?.reason }));
  if (signal?.aborted) abort();
  const forget = signal === undefined ? undefined : onAbort(signal, abort);
  const late = (): DeadlineExceeded =>
    waitTimeout(`until ${path}: the condition did not hold within ${duration(timeoutMs)}`);
  try {
    stop.signal.throwIfAborted();
    return await untilDeadline(follow(client, path, holds, stop.signal), timeoutMs, late, stop.signal);
  } finally {
    forget?.();
    stop.abort();
  }
}

async function follow(
  client: ConditionClient,
  path: string,
  holds: Condition,
  signal: AbortSignal,
): Promise<Entry | undefined> {
  for (;;) {
    const { entry, revision } = await retryTemporary(() => client.read(path, { signal }), signal);
    if (evaluate(path, holds, entry)) return entry;
    try {
      const after = { fromRevision: revision + 1, unservedTimeoutMs: Number.POSITIVE_INFINITY, signal };
      for await (const event of client.watch(path, after)) {
        if (evaluate(path, holds, event.entry)) return event.entry;
      }
    } catch (error) {
      if (!(error instanceof Compacted)) throw error;
    }
  }
}

/**
 * Evaluates the condition, and throws if it returns a promise, which would be truthy. Argument validation
 * cannot detect every function that returns a promise.
 */
function evaluate(path: string, holds: Condition, entry: Entry | undefined): boolean {
  const result: unknown = holds(entry);
  if (result instanceof Promise) {
    result.catch(() => undefined);
    throw new InvalidArgument(`until ${path}: the condition returned a promise: it must be synchronous`);
  }
  return Boolean(result);
}
