// What a queue entry does not say about a contender: its process, and its times.

import { isoTime } from "../iso-time.ts";
import { eachLimited } from "./each-limited.ts";
import { type Contender, minRevisionFor, type QueueLister, type QueueRead } from "./lock-contenders.ts";
import {
  acquisitionOf,
  detachedRemainingMs,
  type KeyChange,
  type LeaseFacts,
  type ListQueue,
} from "./lock-holders.ts";
import type { QueuedEntry } from "./lock-queues.ts";
import { unless } from "./unless.ts";

/** Up to this many sessions are looked up one by one. For more, listing all sessions is cheaper. */
const LOOKUPS_MAX = 50;

/** The SDK's calls about leases. `Client` describes the process of a session. */
export interface LeaseReader<Client> {
  leaseStatus(
    id: number,
    options?: { readonly lockEntry?: string },
  ): Promise<(LeaseFacts & { readonly client?: Client | undefined }) | undefined>;
  leases(): AsyncIterable<{ readonly id: number; readonly client?: Client | undefined }>;
}

/** When a contender joined its queue, and when it acquired the lock; null if unknown or still waiting. */
export interface ContenderTimes {
  readonly queuedAt: string | null;
  readonly acquiredAt: string | null;
}

/** What a contender's lease tells about it. */
export interface ContenderOwner<Client> {
  readonly detached?: { readonly remainingMs: number };
  readonly client: Client | undefined;
  /** Set if the node did not show the process to this user. */
  readonly clientDenied?: true;
}

/** Adds each contender's process, or a detached lock's remaining time. Without a reader, they stay unknown. */
export async function withOwners<Each extends Contender, Client>(
  reader: LeaseReader<Client> | undefined,
  contenders: readonly Each[],
): Promise<(Each & ContenderOwner<Client>)[]> {
  if (reader === undefined) return contenders.map((each) => ({ ...each, client: undefined }));
  const sessions = contenders.map(({ entry }) => [entry.lease, entry.path] as const);
  const { clients, denied } = await lookUpClients(reader, new Map(sessions));
  return eachLimited(contenders, async (each) => {
    const { lease, path } = each.entry;
    const remainingMs = await detachedRemainingMs(each.entry, () =>
      reader.leaseStatus(lease, { lockEntry: path }),
    );
    return {
      ...each,
      ...(remainingMs !== undefined && { detached: { remainingMs } }),
      client: clients.get(lease),
      ...(denied.has(lease) && { clientDenied: true as const }),
    };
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
  return (await lookUpClients(reader, new Map(Array.from(sessions, (id) => [id, undefined])))).clients;
}

/** `sessions` has, by ID, the path of an entry that the session has in a lock's queue, if one is known. */
async function lookUpClients<Client>(
  reader: LeaseReader<Client>,
  sessions: ReadonlyMap<number, string | undefined>,
): Promise<{ readonly clients: ReadonlyMap<number, Client>; readonly denied: ReadonlySet<number> }> {
  const missing = new Map([...sessions].filter(([id]) => id > 0 && Number.isSafeInteger(id)));
  const clients = new Map<number, Client>();
  const denied = new Set<number>();
  const isListed = missing.size > LOOKUPS_MAX;
  if (isListed) {
    for await (const { id, client } of reader.leases())
      if (missing.delete(id) && client) clients.set(id, client);
  }
  // The list omits the sessions of other users, which only their lock entries reveal.
  const wanted = [...missing].filter(([, lockEntry]) => !isListed || lockEntry !== undefined);
  await eachLimited(wanted, async ([id, lockEntry]) => {
    const status = await reader
      .leaseStatus(id, lockEntry === undefined ? {} : { lockEntry })
      .catch((error: unknown) => {
        unless("PERMISSION_DENIED")(error);
        denied.add(id);
      });
    if (status?.client !== undefined) clients.set(id, status.client);
  });
  return { clients, denied };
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
