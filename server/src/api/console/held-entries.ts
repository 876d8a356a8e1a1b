import { eachLimited } from "@quorate/common/recipes/each-limited";
import {
  etcdStart,
  innerQueues,
  mayBeEtcdContender,
  parseSequentialPath,
  type QueuedEntry,
  queueAt,
  queuePositionOf,
  releaseRequestTarget,
} from "@quorate/common/recipes/lock-queues";
import { isClaim } from "@quorate/common/recipes/message-queues";
import { groupOfWorker, parsePartitionLock } from "@quorate/common/recipes/partition-groups";
import { RequestError } from "../../operations/errors.js";
import { pathOf } from "../../operations/path.js";
import type { Entry } from "../../state-machine/index.js";
import type { Reader } from "./console-client.js";
import { directoryOf } from "./directories.js";

/** Maximum keys to read from one directory. A lock's holders are at the front of its queue. */
const DIRECTORY_KEYS_MAX = 1_000;

/**
 * For each kind of lock entry, the subdirectories that can contain competing entries; "" is the lock's own
 * directory.
 */
const competingDirectories: Readonly<Record<string, readonly string[]>> = {
  etcd: ["", ...innerQueues],
  read: ["", "read", "write"],
  write: ["", "read", "write"],
  held: ["held", "turn"],
  turn: ["held", "turn"],
};

/** If `of` is "locks", reads the lock queues that contain these leased keys. If it is "", reads nothing. */
export async function heldEntries(of: string, paths: readonly string[], reader: Reader): Promise<Entry[]> {
  switch (of) {
    case "":
      return [];
    case "locks":
      return await inQueues(paths, reader);
    default:
      throw new RequestError("INVALID_ARGUMENT", `of must be "locks" or empty`);
  }
}

/**
 * Reads all holders and waiters of the locks whose queues contain these paths, including those whose leases
 * are on other pages, and any release requests for these paths.
 */
async function inQueues(paths: readonly string[], reader: Reader): Promise<Entry[]> {
  const groups = new Set(paths.flatMap((path) => groupOfWorker(path) ?? []));
  const queues = new Set<string>();
  const add = (lock: string, kind: string): void => {
    for (const name of competingDirectories[kind] ?? [""]) queues.add(name === "" ? lock : `${lock}/${name}`);
  };
  for (const path of paths) {
    const directory = parseSequentialPath(path)?.directory;
    if (directory === undefined || isClaim(directory)) continue;
    const { key: lock, kind } = queueAt(directory);
    // Partition locks are shown with their worker group instead.
    const partition = parsePartitionLock(lock);
    if (partition !== undefined && groups.has(partition.group)) continue;
    add(lock, kind);
  }
  const candidates = await readByDirectory(paths.filter(mayBeEtcdContender), reader);
  for (const entry of candidates) {
    const position = queuePositionOf(queuedEntry(entry));
    if (position?.kind === "etcd") add(position.key, position.kind);
  }
  const found = await eachLimited([...queues], (path) => contenders(path, reader));
  const requests = await readByDirectory(
    paths.filter((path) => releaseRequestTarget(path) !== undefined),
    reader,
  );
  return [...found.flat(), ...requests];
}

/** Reads the first entries of the queue stored at `path`. */
async function contenders(path: string, reader: Reader): Promise<Entry[]> {
  const entries = await children(path, reader);
  const isCutBeforeEtcd =
    entries.length >= DIRECTORY_KEYS_MAX && pathOf(entries.at(-1)?.key ?? "") < etcdStart(path);
  if (isCutBeforeEtcd) entries.push(...(await children(path, reader, etcdStart(path))));
  return entries.filter((entry) => queuePositionOf(queuedEntry(entry)) !== undefined);
}

/** Converts an entry for the rules of lock queues. */
export function queuedEntry(entry: Entry): QueuedEntry {
  return { ...entry, path: pathOf(entry.key) };
}

/** Reads the entries at these paths, batching the reads by directory. */
async function readByDirectory(paths: readonly string[], reader: Reader): Promise<Entry[]> {
  const wanted = new Set(paths);
  const directories = new Map<string, number>();
  for (const path of wanted)
    directories.set(directoryOf(path), (directories.get(directoryOf(path)) ?? 0) + 1);
  const shared = [...directories].filter(([, keys]) => keys > 1);
  const found = await eachLimited(shared, ([directory]) => children(directory, reader));
  const entries = found.flat().filter(({ key }) => wanted.delete(pathOf(key)));
  const others = await eachLimited([...wanted], (path) =>
    reader.get(path, { serializable: true }).catch(() => undefined),
  );
  return [...entries, ...others.flatMap((entry) => entry ?? [])];
}

/** Lists the first keys in a directory. Returns an empty list if the user may not read them. */
async function children(path: string, reader: Reader, after = ""): Promise<Entry[]> {
  const options = { after, limit: DIRECTORY_KEYS_MAX, serializable: true };
  const { nodes } = await reader.list(path, options).catch(() => ({ nodes: [] }));
  return nodes.flatMap(({ entry }) => entry ?? []);
}
