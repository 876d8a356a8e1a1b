import type { JsonObject } from "@bufbuild/protobuf";
import { eachLimited } from "@quorate/common/recipes/each-limited";
import {
  etcdStart,
  isEtcdContender,
  parseSequentialPath,
  type QueuedEntry,
  queueAt,
  queuePositionOf,
  queueStart,
  readersOf,
  releaseRequestTarget,
  writersOf,
} from "@quorate/common/recipes/lock-queues";
import { isClaim } from "@quorate/common/recipes/message-queues";
import { pathOf } from "../../operations/path.js";
import type { Entry } from "../../state-machine/index.js";
import { entryJson, type Reader } from "./console-client.js";
import { directoryOf, type Finder } from "./finder.js";

/** Maximum keys to read from one directory. A lock's holders are at the front of its queue. */
const DIRECTORY_KEYS_MAX = 1_000;
/** The entries after which a response omits further locks. */
const ENTRIES_MAX = 10_000;

/**
 * Returns the queue entries of the locks that the user may read, and the requests for their release. `isAll`
 * is false if there may be other locks or waiters.
 */
export async function locks(finder: Finder): Promise<JsonObject> {
  const directories = await finder.findLeased(mayBelongToLock);
  let { isAll } = directories;
  // Readers and writers wait for each other, so a lock must be read whole or not at all.
  const byLock = Map.groupBy(directories.found, (directory) => queueAt(directory).key);
  const found: Entry[] = [];
  await eachLimited([...byLock.values()], async (queues) => {
    const isFull = found.length >= ENTRIES_MAX;
    const wanted = directories.isAll ? queues : [...new Set(queues.flatMap(withRival))];
    const read = isFull ? [] : await Promise.all(wanted.map((queue) => entriesIn(queue, finder.reader)));
    isAll &&= !isFull && read.every(({ isCut }) => !isCut);
    found.push(...read.flatMap(({ entries }) => entries));
  });
  return { found: found.map(entryJson), isAll };
}

function mayBelongToLock(path: string, lease: QueuedEntry["lease"]): boolean {
  const directory = directoryOf(path);
  if (parseSequentialPath(path) !== undefined) return !isClaim(directory);
  return releaseRequestTarget(path) !== undefined || isEtcdContender(directory, { path, lease });
}

/** A search that stopped early may have found only one of the two queues of a read-write lock. */
function withRival(directory: string): string[] {
  const { key, kind } = queueAt(directory);
  return kind === "read" || kind === "write" ? [readersOf(key), writersOf(key)] : [directory];
}

/** Reads the first queue entries in a directory, or the release request if the directory is a holder. */
async function entriesIn(directory: string, reader: Reader): Promise<{ entries: Entry[]; isCut: boolean }> {
  const options = { limit: DIRECTORY_KEYS_MAX, uncounted: true, serializable: true };
  const front = await reader.list(directory, { ...options, after: queueStart(directory) });
  // The entries of etcd clients sort after the others, whatever their age.
  const after = etcdStart(directory);
  const isCutBeforeEtcd = front.more && (front.nodes.at(-1)?.path ?? "") < after;
  const rest = isCutBeforeEtcd ? (await reader.list(directory, { ...options, after })).nodes : [];
  const entries = [...front.nodes, ...rest].flatMap(({ path, entry }) => {
    if (entry === undefined) return [];
    return queuePositionOf(queuedEntry(entry)) !== undefined || releaseRequestTarget(path) !== undefined
      ? entry
      : [];
  });
  return { entries, isCut: isCutBeforeEtcd };
}

/** Converts an entry for the rules of lock queues. */
export function queuedEntry(entry: Entry): QueuedEntry {
  return { ...entry, path: pathOf(entry.key) };
}
