// What a queue entry does not say about a contender: its process, and its times.

import { isoTime } from "../iso-time.js";
import { eachLimited } from "./each-limited.js";
import { type Contender, minRevisionFor, type QueueLister, type QueueRead } from "./lock-contenders.js";
import {
  acquisitionOf,
  detachedRemainingMs,
  type KeyChange,
  type LeaseFacts,
  type ListQueue,
} from "./lock-holders.js";
import type { QueuedEntry } from "./lock-queues.js";

/** Up to this many sessions are looked up one by one. For more, listing all sessions is cheaper. */
const LOOKUPS_MAX = 50;

/** The SDK's calls about leases. `Client` describes the process of a session. */
export interface LeaseReader<Client> {
  leaseStatus(id: number): Promise<(LeaseFacts & { readonly client?: Client | undefined }) | undefined>;
  leases(): AsyncIterable<{ readonly id: number; readonly client?: Client | undefined }>;
}

/** When a contender joined its queue, and when it acquired the lock; null if unknown or still waiting. */
export interface ContenderTimes {
  readonly queuedAt: string | null;
  readonly acquiredAt: string | null;
}

/**
 * Adds each contender's process, if the user may see it, or a detached lock's remaining time. Without a
 * reader, they stay unknown.
 */
export async function withOwners<Each extends Contender, Client>(
  reader: LeaseReader<Client> | undefined,
  contenders: readonly Each[],
): Promise<(Each & { detached?: { remainingMs: number }; client: Client | undefined })[]> {
  if (reader === undefined) return contenders.map((each) => ({ ...each, client: undefined }));
  const sessions = contenders.map(({ entry }) => entry.lease);
  const clients = await clientsOf(reader, sessions);
  return eachLimited(contenders, async (each) => {
    const remainingMs = await detachedRemainingMs(each.entry, () => reader.leaseStatus(each.entry.lease));
    const client = clients.get(each.entry.lease);
    return { ...each, ...(remainingMs !== undefined && { detached: { remainingMs } }), client };
  });
}

/**
 * Returns the client process information of each session, by ID. Omits sessions that the user may not see or
 * that reported none.
 */
export async function clientsOf<Client>(
  reader: LeaseReader<Client>,
  sessions: Iterable<number>,
): Promise<ReadonlyMap<number, Client>> {
  const ids = new Set([...sessions].filter((id) => id > 0 && Number.isSafeInteger(id)));
  const found = new Map<number, Client>();
  if (ids.size > LOOKUPS_MAX) {
    for await (const { id, client } of reader.leases()) if (client && ids.has(id)) found.set(id, client);
    return found;
  }
  await Promise.all(
    [...ids].map(async (id) => {
      const status = await reader.leaseStatus(id).catch(unless("PERMISSION_DENIED"));
      if (status?.client !== undefined) found.set(id, status.client);
    }),
  );
  return found;
}

/** The SDK's `history`. */
interface HistoryReader {
  history(
    path: string,
    options: { readonly fromRevision: number; readonly toRevision: number },
  ): AsyncIterable<{ readonly timeMs: number | undefined }>;
}

/** Adds the times to contenders that were read at `revision`, as far as their entries and the history tell. */
export async function withTimes<Each extends Contender>(
  reader: QueueLister<QueuedEntry> & HistoryReader,
  contenders: readonly Each[],
  revision: number,
  options: QueueRead,
): Promise<(Each & ContenderTimes)[]> {
  const list: ListQueue = (queue, page) =>
    reader.list(queue, { ...options, ...minRevisionFor(options, revision), ...page, keysOnly: true });
  const readTimeMs = async ({ path, revision: at }: KeyChange): Promise<number | undefined> => {
    // Reading the history needs a quorum.
    if (options.consistency === "serializable") return undefined;
    for await (const { timeMs } of reader.history(path, { fromRevision: at, toRevision: at })) return timeMs;
    return undefined;
  };
  // The contenders are worth reporting even without their times.
  const timeMsOf = (change: KeyChange) => readTimeMs(change).catch(() => undefined);
  return eachLimited(contenders, async (each) => {
    const { path, createRevision, version, timeMs } = each.entry;
    const queuedMs = version === 1 ? timeMs : await timeMsOf({ path, revision: createRevision });
    const acquisition =
      each.state === "holds"
        ? await acquisitionOf(path, revision, list).catch(unless("COMPACTED"))
        : undefined;
    const acquiredMs = acquisition && (acquisition.path === path ? queuedMs : await timeMsOf(acquisition));
    return { ...each, queuedAt: isoTime(queuedMs), acquiredAt: isoTime(acquiredMs) };
  });
}

/** A rejection handler that rethrows every error except those with this code. */
function unless(code: string): (error: unknown) => undefined {
  return (error) => {
    if (error instanceof Error && "code" in error && error.code === code) return undefined;
    throw error;
  };
}
