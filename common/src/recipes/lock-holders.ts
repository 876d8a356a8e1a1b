// What the SDK, the console and the command line do with the holder of a lock.
import {
  etcdStart,
  isEtcdContender,
  parseSequentialPath,
  type QueuedEntry,
  queueAt,
  queueStart,
  readersOf,
  releaseRequestPath,
  writersOf,
} from "./lock-queues.ts";
import { unless } from "./unless.ts";

/** Maximum keys to read when looking for etcd clients in a queue. */
const QUEUE_KEYS_MAX = 1_000;

/** Lists the names of a queue's direct children as of a revision. */
export type ListQueue = (
  queue: string,
  options: { readonly revision: number; readonly after: string; readonly limit: number },
) => Promise<{
  readonly nodes: readonly { readonly path: string; readonly entry?: QueuedEntry | undefined }[];
  readonly more: boolean;
}>;

/** The change of one key at one revision. */
export interface KeyChange {
  readonly path: string;
  readonly revision: number;
}

/**
 * Returns the change by which a queue entry acquired its lock or election: its own creation, or the deletion
 * of its last predecessor. Undefined means unknown. It takes one read for a holder that did not wait, and up
 * to about thirty for one that did. Rejects like `list` if the entry's revision was compacted.
 */
export async function acquisitionOf(
  path: string,
  newest: number,
  list: ListQueue,
): Promise<KeyChange | undefined> {
  const entry = parseSequentialPath(path);
  if (entry === undefined) return undefined;
  const { directory: queue, revision: created } = entry;
  const { key, kind } = queueAt(queue);
  // A semaphore permit is held from the creation of its entry.
  if (kind === "held") return { path, revision: created };
  const rivals = kind === "read" ? [writersOf(key)] : kind === "write" ? [queue, readersOf(key)] : [queue];
  const atFirst = { revision: created, limit: QUEUE_KEYS_MAX };
  const front = await list(queue, { ...atFirst, after: queueStart(queue) });
  const rest = front.more ? (await list(queue, { ...atFirst, after: etcdStart(queue) })).nodes : [];
  // The search below relies on entry names being in queue order, which is not true of etcd clients' entries.
  if ([...front.nodes, ...rest].some((node) => node.entry && isEtcdContender(queue, node.entry)))
    return undefined;
  const blockerAt = async (revision: number): Promise<string | undefined> => {
    for (const rival of rivals) {
      const page =
        rival === queue && revision === created
          ? front
          : await list(rival, { revision, after: queueStart(rival), limit: 1 });
      const first = page.nodes[0]?.path ?? "";
      if ((parseSequentialPath(first)?.revision ?? created) < created) return first;
    }
    return undefined;
  };
  let predecessor = await blockerAt(created);
  if (predecessor === undefined) return { path, revision: created };
  if ((await blockerAt(newest)) !== undefined) return undefined;
  // Binary search works because no entry joins a queue ahead of this one.
  let [waited, held] = [created, newest];
  while (held - waited > 1) {
    const middle = Math.floor((waited + held) / 2);
    const blocker = await blockerAt(middle);
    if (blocker === undefined) held = middle;
    else [waited, predecessor] = [middle, blocker];
  }
  return { path: predecessor, revision: held };
}

/** A transaction that changes one holder. The types of revisions and leases depend on the caller's API. */
export interface HolderRelease<Revision, Lease> {
  /** The condition, which keeps the change from affecting a successor. */
  readonly compare: { readonly path: string; readonly createRevision: Revision };
  readonly change:
    | { readonly kind: "delete"; readonly path: string; readonly recursive: true }
    | { readonly kind: "put"; readonly path: string; readonly note: string; readonly lease: Lease };
}

/**
 * Describes how to force a holder's release or, with a note, how to request it. Waiters keep their places.
 * The request is stored below the holder's entry and on its lease, so that it ends with the holder.
 */
export function holderRelease<Revision, Lease>(
  holder: { readonly path: string; readonly createRevision: Revision; readonly lease: Lease },
  note: string | undefined,
): HolderRelease<Revision, Lease> {
  const { path, createRevision, lease } = holder;
  return {
    compare: { path, createRevision },
    change:
      note === undefined
        ? { kind: "delete", path, recursive: true }
        : { kind: "put", path: releaseRequestPath(path), note, lease },
  };
}

/** What the rules for detached locks need to know of a lease; undefined if it does not exist. */
type ReadLease = () => Promise<LeaseFacts | undefined>;

/** The fields of a lease's status that they read. */
export type LeaseFacts = {
  readonly session: boolean;
  readonly remainingMs: number;
  readonly keyCount: number;
};

/**
 * Returns the time that a detached lock has left, or undefined for any other holder. Detaching rewrites a
 * native client's entry with a lease that is not a session. A lease that the caller may not read counts as a
 * session.
 */
export async function detachedRemainingMs(
  holder: {
    readonly path: string;
    readonly createRevision: number;
    readonly version: number;
    readonly lease: number;
  },
  readLease: ReadLease,
): Promise<number | undefined> {
  const { path, createRevision, version, lease } = holder;
  if (version === 1 || lease === 0 || parseSequentialPath(path)?.revision !== createRevision)
    return undefined;
  const status = await readLease().catch(unless("PERMISSION_DENIED"));
  return status?.session === false ? status.remainingMs : undefined;
}

/**
 * Revokes the lease of a detached lock that was removed, unless other keys are attached to it. Never rejects:
 * the lock is already free, and the lease expires by itself.
 */
export async function revokeIfEmpty(readLease: ReadLease, revoke: () => Promise<unknown>): Promise<void> {
  const status = await readLease().catch(() => undefined);
  if (status?.keyCount === 0) await revoke().catch(() => undefined);
}
