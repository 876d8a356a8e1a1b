import { isEtcdContender, type QueueKind, queueStart } from "#common/recipes/lock-queues";
import { bounds } from "../../bounds.js";
import { Compacted, InvalidArgument } from "../../errors/quorate-error.js";
import type { Entry } from "../../kv/entry.js";
import type { Listing } from "../../kv/outcome.js";
import { sequentialPath } from "../../kv/sequential-path.js";
import type { TxnOp } from "../../kv/txn.js";
import { retryTemporary } from "../../process/retry.js";
import { waitForDeletion } from "./deletion-wait.js";
import { isItem, isQueued, readSince } from "./queue.js";
import type { QueueClient } from "./queue-client.js";
import { type KindRule, Taken } from "./queue-rules.js";

// A key has one kind of lock at a time. The transaction that puts a contender's entry also lists the queues of
// the other kinds, its rivals. A compare cannot do this, because a mutex's entries share their directory with
// data, nested locks and the other kinds' queues.
//
// Invariant: a contender stays in its queue only if no rival had an entry at the revision of its put.

/** The keys in each listing. A few keys of data below a lock then need no further read. */
const LISTED_NODES = 4;

const names: Readonly<Record<QueueKind, string>> = {
  exclusive: "a mutex or election",
  etcd: "a mutex or election of an etcd client",
  read: "a read-write lock",
  write: "a read-write lock",
  held: "a semaphore",
  turn: "a semaphore",
};

/** A contender's put, and the results of its {@link rivalLists}. */
interface Arrival {
  readonly token: number;
  readonly listings: readonly Listing[];
}

/** Makes a contender leave its queue, and enter again once `rival` is gone. */
class Displaced extends Error {
  override readonly name = "Displaced";
  readonly rival: { readonly path: string; readonly revision: number } | undefined;

  constructor(rival?: Displaced["rival"]) {
    super();
    this.rival = rival;
  }
}

function directoryOf(key: string, kind: QueueKind): string {
  return kind === "exclusive" || kind === "etcd" ? key : `${key}/${kind}`;
}

/** Returns one list operation for each group of rivals. */
export function rivalLists({ key, rivals }: KindRule): TxnOp[] {
  return rivals.map(([first]) => ({
    kind: "list",
    path: key,
    options: {
      after: queueStart(directoryOf(key, first)),
      limit: LISTED_NODES,
      keysOnly: true,
      recursive: true,
    },
  }));
}

/** Whether the listings show that the contender has no rival. They almost always do. */
export function isOnlyKind({ key, rivals }: KindRule, { token, listings }: Arrival): boolean {
  return rivals.every((group, at) =>
    group.every((kind) => {
      const listing = listings[at];
      return listing !== undefined && lookUp(listing, key, kind, token) === undefined;
    }),
  );
}

/**
 * Rejects if the contender has a rival: with InvalidArgument if the rival's kind came first. Otherwise the
 * rival is the one that is being rejected, which must not make this contender fail; see {@link enterAgain}.
 */
export async function rejectRivals(
  client: QueueClient,
  { key, own, rivals }: KindRule,
  { token, listings }: Arrival,
  isBlocking: boolean,
  signal: AbortSignal,
): Promise<void> {
  const first = async (kind: QueueKind, known?: Listing) => {
    const entry = await firstEntry(client, key, kind, token, known, signal);
    return entry === undefined ? [] : [{ kind, entry }];
  };
  const found = await Promise.all(
    rivals.flatMap((group, at) => group.map((kind) => first(kind, listings[at]))),
  );
  const [rival] = found.flat().sort((a, b) => a.entry.createRevision - b.entry.createRevision);
  if (rival === undefined) return;
  const peers = (await Promise.all(own.map((kind) => first(kind)))).flat();
  if (peers.some(({ entry }) => entry.createRevision < rival.entry.createRevision)) {
    throw isBlocking ? new Displaced({ path: rival.entry.path, revision: token }) : new Taken();
  }
  throw new InvalidArgument(
    `${key}: this key is in use as ${names[rival.kind]} (${rival.entry.path}), and a key has one kind of lock at a time; use the same kind in all clients, or another key`,
  );
}

/** After a contender has left its queue with `error`, resolves when it may enter again, or rethrows. */
export async function enterAgain(client: QueueClient, error: unknown, signal: AbortSignal): Promise<void> {
  if (!(error instanceof Displaced)) throw error;
  if (error.rival !== undefined)
    await waitForDeletion(client, error.rival.path, error.rival.revision, signal);
}

/** Returns the first entry of a kind, or "later" if it may follow the listing. */
function lookUp(
  { nodes, more }: Listing,
  key: string,
  kind: QueueKind,
  token: number,
): Entry | "later" | undefined {
  if (kind === "etcd") {
    // An etcd client waits for every older key below its lock, so it cannot use a key that has data below it.
    return nodes.find(({ entry }) => entry !== undefined && isEtcdContender(key, entry))?.entry;
  }
  const queue = directoryOf(key, kind);
  const entry = nodes.find((node) => isQueued(queue, node.entry))?.entry;
  // Nobody acquires a lock behind an ordinary sequential key.
  if (entry !== undefined) return isItem(entry) ? undefined : entry;
  const last = nodes.at(-1)?.path;
  return more && last !== undefined && last < sequentialPath(queue, token) ? "later" : undefined;
}

/** Reads the first entry of a kind at the revision `token`. It skips the data that sorts before the queue. */
async function firstEntry(
  client: QueueClient,
  key: string,
  kind: QueueKind,
  token: number,
  known: Listing | undefined,
  signal: AbortSignal,
): Promise<Entry | undefined> {
  const start = `${directoryOf(key, kind)}/00`;
  const asOf = { ...readSince(token), revision: token, keysOnly: true, recursive: true, signal };
  for (let page = known, limit = LISTED_NODES; ; limit = Math.min(2 * limit, bounds.listPageNodes)) {
    const found = page === undefined ? "later" : lookUp(page, key, kind, token);
    if (found !== "later") return found;
    const last = page?.nodes.at(-1)?.path ?? start;
    const options = { ...asOf, limit, after: last > start ? last : start };
    page = await retryTemporary(() => client.list(key, options), signal).catch((error: unknown) => {
      throw error instanceof Compacted ? new Displaced() : error;
    });
  }
}
