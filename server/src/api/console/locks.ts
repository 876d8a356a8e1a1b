import type { JsonObject } from "@bufbuild/protobuf";
import { directoryOf } from "#common/key-paths";
import {
  etcdStart,
  hasEntryName,
  isEtcdContender,
  parseSequentialPath,
  type QueuedEntry,
  queueAt,
  queuePositionOf,
  queueStart,
  readersOf,
  releaseRequestTarget,
  writersOf,
} from "#common/recipes/lock-queues";
import { isClaim } from "#common/recipes/message-queues";
import { pathOf } from "../../operations/path.ts";
import type { Entry } from "../../state-machine/index.ts";
import { entryJson, type Reader } from "./console-client.ts";
import type { Finder } from "./finder.ts";

/** The keys in one page of a queue. */
const PAGE_KEYS = 1_000;
/** The entries after which a response omits further locks, and the longest queue that is read. */
const ENTRIES_MAX = 10_000;

/** Returns the queue entries of the locks that the user may read, and the requests for their release. */
export async function locks(finder: Finder): Promise<JsonObject[]> {
  const directories = await finder.findLeased(mayBelongToLock);
  const queues = finder.isAll ? directories : [...new Set(directories.flatMap(withRival))];
  let entries = 0;
  // Any entry may be the holder, so a lock is shown whole or not at all.
  const found = await finder.each(
    [...Map.groupBy(queues, (each) => queueAt(each).key).values()],
    async (own) => {
      const read =
        entries >= ENTRIES_MAX
          ? [undefined]
          : await Promise.all(own.map((queue) => entriesIn(queue, finder.reader)));
      if (read.includes(undefined)) {
        finder.omit();
        return undefined;
      }
      const whole = read.flatMap((each) => each ?? []);
      entries += whole.length;
      return whole;
    },
  );
  return found
    .flat()
    .map((entry) => ({ ...entryJson(entry), mayDelete: finder.mayUse("delete", pathOf(entry.key)) }));
}

function mayBelongToLock(path: string, lease: QueuedEntry["lease"] | undefined): boolean {
  const directory = directoryOf(path);
  if (parseSequentialPath(path) !== undefined) return !isClaim(directory);
  if (releaseRequestTarget(path) !== undefined) return true;
  return lease === undefined ? hasEntryName(path) : isEtcdContender(directory, { path, lease });
}

/** A search that stopped early may have found only one of the two queues of a read-write lock. */
function withRival(directory: string): string[] {
  const { key, kind } = queueAt(directory);
  return kind === "read" || kind === "write" ? [readersOf(key), writersOf(key)] : [directory];
}

/**
 * Reads the queue entries in a directory, or the release request if the directory is a holder. Returns
 * undefined if there are too many.
 */
async function entriesIn(directory: string, reader: Reader): Promise<Entry[] | undefined> {
  const entries: Entry[] = [];
  for (let after = queueStart(directory); entries.length <= ENTRIES_MAX;) {
    const { nodes, more } = await reader.list(directory, {
      after,
      limit: PAGE_KEYS,
      uncounted: true,
      serializable: true,
    });
    const page = nodes.flatMap(({ entry }) => (entry !== undefined && belongsToLock(entry) ? entry : []));
    entries.push(...page);
    const last = nodes.at(-1)?.path;
    if (!more || last === undefined) return entries;
    // A page without entries is the application's data. Only those of etcd clients can sort after it.
    if (page.length > 0) after = last;
    else if (last < etcdStart(directory)) after = etcdStart(directory);
    else return entries;
  }
  return undefined;
}

function belongsToLock(entry: Entry): boolean {
  const queued = queuedEntry(entry);
  return queuePositionOf(queued) !== undefined || releaseRequestTarget(queued.path) !== undefined;
}

/** Converts an entry for the rules of lock queues. */
export function queuedEntry(entry: Entry): QueuedEntry {
  return { ...entry, path: pathOf(entry.key) };
}
