import { isEtcdContender } from "#common/recipes/lock-queues";
import { duration } from "../../errors/duration.js";
import {
  Compacted,
  DeadlineExceeded,
  Internal,
  InvalidArgument,
  QuorateError,
} from "../../errors/quorate-error.js";
import { compare } from "../../kv/compare.js";
import { op } from "../../kv/op.js";
import type { Listing } from "../../kv/outcome.js";
import type { TxnOp } from "../../kv/txn.js";
import type { WithdrawOptions } from "../../process/call-options.js";
import { pause, retryTemporary } from "../../process/retry.js";
import { untilDeadline, within } from "../../process/timeout.js";
import type { WatchOptions } from "../../watch/watch-event.js";
import { leaveQueue } from "./departure.js";
import { etcdContenders } from "./etcd-contenders.js";
import { goneError } from "./own-entry.js";
import {
  entryPath,
  frontOfQueue,
  isBehindContender,
  placeInQueue,
  type QueueEntry,
  type QueuePlace,
  readSince,
} from "./queue.js";
import type { QueueClient } from "./queue-client.js";

/** The delay before checking again whether the session may have expired, in milliseconds. */
const LAPSED_PAUSE_MS = 50;

/** The rules that decide when a contender acquires the key. */
export interface Turn {
  /** Whether other contenders in the same queue may own the key concurrently. */
  readonly shared: boolean;
  /** Other queues whose earlier entries the contender must also wait for. */
  readonly others: readonly string[];
  /**
   * The key of the read-write lock that this queue belongs to. etcd clients that queue for that key count as
   * writers.
   */
  readonly lock?: string;
  /** If false, fail with {@link Taken} instead of waiting. Default true. */
  readonly blocking?: boolean;
  /** Called when another contender is found to be ahead. */
  readonly onWait?: (() => void) | undefined;
  /** Called when the cluster has confirmed the contender's entry. */
  readonly onQueued?: (entry: QueueEntry) => void;
  /** Called when a waiter gives up, with the removal of its entry. */
  readonly onLeave?: (left: Promise<void>) => void;
  /** Queues that must be empty, or else nothing is put and the contender fails with {@link Taken}. */
  readonly vacant?: readonly string[];
  /** An entry of another queue, which must still exist, and is deleted as the new one is put. */
  readonly replaces?: QueueEntry;
}

/** Exclusive ownership, granted in FIFO order. */
export const exclusiveTurn: Turn = { shared: false, others: [] };

/** Thrown when another client owns the key and the contender must not wait. */
export class Taken extends Error {
  override readonly name = "Taken";
}

/**
 * A newly queued entry, and the front of the queue at that revision, which saves a read if the entry is
 * first.
 */
export interface Entered {
  readonly entry: QueueEntry;
  readonly front: Listing;
  /** Whether an etcd client may be ahead of the entry. */
  readonly isBehindEtcd: boolean;
}

/**
 * Puts the queue entry, and never leaks one. A non-blocking contender uses the normal request timeout. A
 * blocking one waits until the signal is aborted, which also happens when the session ends.
 */
export async function enterQueue(
  client: QueueClient,
  key: string,
  value: string | Uint8Array,
  signal: AbortSignal,
  {
    replaces,
    vacant = [],
    blocking = true,
    shared = false,
    lock,
    withdraw: abandoned = signal,
  }: Partial<Turn> & WithdrawOptions = {},
): Promise<Entered> {
  signal.throwIfAborted();
  // Once sent, the put has no deadline, and is retried until its outcome is known or the session ends.
  // Abandoning it could leave an orphaned entry that blocks the queue for the lifetime of the session.
  const timedOut = blocking ? undefined : new AbortController();
  const withdraw = timedOut?.signal ?? abandoned;
  const then: TxnOp[] = [
    { kind: "put", path: key, value, options: { sequential: true, lease: "session" } },
    frontOfQueue(key, shared && lock !== undefined),
  ];
  const compares =
    replaces === undefined ? [] : [compare.createRevision(replaces.path).equals(replaces.token)];
  for (const queue of vacant) compares.push(compare.version(queue, { recursive: true }).equals(0));
  if (replaces !== undefined) then.push(op.delete(replaces.path));
  const options = { timeoutMs: Number.POSITIVE_INFINITY, withdraw };
  const enter = async (waitsForEtcd: boolean): Promise<Entered> => {
    const { succeeded, revision, results } = await client.txn({ compares, then, waitsForEtcd }, options);
    if (!succeeded && replaces !== undefined) throw goneError(client, replaces);
    if (!succeeded) throw new Taken();
    const [, front] = results;
    if (front?.kind !== "list") throw new Internal(`${key}: the queue was not listed`);
    // Also check the listing: a cluster with older members does not reject the put when an etcd client is
    // queued.
    const isBehindEtcd =
      waitsForEtcd ||
      front.nodes.some(
        ({ entry }) => entry && entry.createRevision !== revision && isEtcdContender(key, entry),
      );
    return { entry: { key, path: entryPath(key, revision), token: revision }, front, isBehindEtcd };
  };
  // If an etcd client is in the queue, the cluster rejects the first put with InvalidArgument. Retry with
  // `waitsForEtcd`, which requires an extra search for etcd clients. An argument that is really invalid fails
  // the retry too.
  const entered = enter(false).catch((error: unknown) => {
    if (error instanceof InvalidArgument && !signal.aborted) return enter(true);
    throw error;
  });
  try {
    const timeoutMs = blocking ? Number.POSITIVE_INFINITY : client.requestTimeoutMs;
    const timeoutError = (): QuorateError => {
      const message = `${lock ?? key}: not queued within ${duration(timeoutMs)}`;
      return client.lastError(message) ?? new DeadlineExceeded(message);
    };
    return await untilDeadline(entered, timeoutMs, timeoutError, signal);
  } catch (error) {
    timedOut?.abort(error);
    entered.then(
      ({ entry }) => leaveQueue(client, entry),
      () => undefined,
    );
    throw error;
  }
}

/**
 * Whether the contender waits in a single queue, so that the server can notify it when it acquires the key.
 */
export function awaitsNotification(
  { entry, front }: Entered,
  { shared, others, blocking = true }: Turn,
): boolean {
  return blocking && !shared && others.length === 0 && isBehindContender(entry, front);
}

/**
 * Resolves once no conflicting entry is ahead of this one. That is learned from the server if `notification`
 * resolves with a revision, and otherwise by reading the queue.
 */
export async function waitForTurn(
  client: QueueClient,
  entered: Entered,
  signal: AbortSignal,
  { shared, others, lock, blocking, onWait }: Turn,
  notification: Promise<number | undefined> | undefined,
): Promise<void> {
  const { entry } = entered;
  const { token } = entry;
  const isAlone = others.length === 0 && !entered.isBehindEtcd && entered.front.nodes[0]?.path === entry.path;
  if (isAlone && !client.lapsed) return;
  const isBlocking = blocking ?? true;
  // The initial listing is usable only if there are no other queues to wait for. Otherwise it is outdated by
  // then.
  let front = others.length === 0 ? entered.front : undefined;
  // The latest known revision, if any. Later reads of the queue must be at least this recent.
  let since: number | undefined = token;
  if (notification !== undefined) {
    onWait?.();
    const heldAt = await within(
      notification,
      `waiting for ${entry.key}`,
      { signal },
      Number.POSITIVE_INFINITY,
    );
    if (heldAt !== undefined && !client.lapsed) return;
    front = undefined;
    since = heldAt ?? since;
  }
  const readPosition = async (at: QueueEntry): Promise<QueuePlace> => {
    const place = await retryTemporary(() => placeInQueue(client, at, signal, since, front), signal);
    front = undefined;
    since = place.revision;
    return place;
  };
  const waitFor = async (predecessor: string, revision: number): Promise<void> => {
    if (!isBlocking) throw new Taken();
    onWait?.();
    since = await goneAfter(client, predecessor, revision, signal);
  };
  const step = async (at: QueueEntry): Promise<QueuePlace> => {
    const place = await readPosition(at);
    if (place.predecessor !== undefined) await waitFor(place.predecessor, place.revision);
    return place;
  };
  const waitForEtcd = async (key: string): Promise<void> => {
    for (;;) {
      const options = { ...readSince(since), keysOnly: true, signal };
      const seen = await latest(() => etcdContenders(client, key, options), signal);
      const predecessor = seen.entries.findLast(({ createRevision }) => createRevision < token);
      since = seen.revision;
      if (predecessor === undefined) return;
      await waitFor(predecessor.path, seen.revision);
    }
  };
  const etcdQueues = entered.isBehindEtcd ? [entry.key, ...(lock === undefined ? [] : [lock])] : [];
  // No entry can be inserted ahead of this one, so a queue that is clear once stays clear.
  for (const key of others) {
    const place = { key, path: entryPath(key, token), token };
    while ((await step(place)).predecessor !== undefined);
  }
  for (;;) {
    const place = shared ? await readPosition(entry) : await step(entry);
    if (!place.present) throw goneError(client, entry);
    if (!shared && place.predecessor !== undefined) continue;
    // Wait for etcd clients last, so that only the first native contender watches an etcd client's entry.
    const etcdQueue = etcdQueues.pop();
    if (etcdQueue !== undefined) {
      await waitForEtcd(etcdQueue);
      continue;
    }
    if (!client.lapsed) return;
    // The contender is first, but its session may have expired. Take ownership only after a successful
    // keepalive.
    await pause(LAPSED_PAUSE_MS);
    signal.throwIfAborted();
  }
}

/** Resolves once the session is known to be alive, which may take a successful keepalive. */
export async function untilConfirmed(client: QueueClient, signal: AbortSignal): Promise<void> {
  while (client.lapsed) {
    await pause(LAPSED_PAUSE_MS);
    signal.throwIfAborted();
  }
}

/** Retries a paginated read if its revision is compacted or the cluster is unavailable. */
export async function latest<T>(read: () => Promise<T>, signal: AbortSignal): Promise<T> {
  for (;;) {
    try {
      return await retryTemporary(read, signal);
    } catch (error) {
      if (!(error instanceof Compacted)) throw error;
    }
  }
}

/**
 * Waits for the deletion of an entry seen at `revision`. Resolves with the revision of the delete, or
 * undefined if it was compacted. Each contender watches a single entry, so a release wakes only one waiter.
 * Other entries may still be ahead, so the caller must read the queue again.
 */
export function goneAfter(
  client: QueueClient,
  path: string,
  revision: number,
  signal: AbortSignal,
): Promise<number | undefined> {
  const behind = { fromRevision: revision + 1, signal };
  const end = client.standBy?.();
  return retryTemporary(() => waitForDelete(client, path, behind), signal).finally(end);
}

/**
 * Watches for the next delete and resolves with its revision. Resolves with undefined after a compaction, in
 * which case the caller must read the queue again.
 */
async function waitForDelete(
  client: QueueClient,
  path: string,
  options: WatchOptions,
): Promise<number | undefined> {
  try {
    for await (const event of client.watch(path, { ...options, watchesQueue: true })) {
      if (event.kind === "delete") return event.revision;
    }
  } catch (error) {
    if (!(error instanceof QuorateError && error.code === "COMPACTED")) throw error;
  }
  return undefined;
}
