import type { JsonObject } from "@bufbuild/protobuf";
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
import { type Ask, directoryOf, each, numberIn, objectIn, objectsIn, textIn } from "./ask.js";

/** Keys that are read of one directory at once: the first in the queue of a lock are who holds it. */
const DIRECTORY_KEYS_MAX = 1_000;

/** For each kind of contender, the directories that can hold its rivals; "" is the key itself. */
const beside: Readonly<Record<string, readonly string[]>> = {
  etcd: ["", ...innerQueues],
  read: ["", "read", "write"],
  write: ["", "read", "write"],
  held: ["held", "turn"],
  turn: ["held", "turn"],
};

/** What leased keys at these paths say, for one of the purposes of `holdings`. */
export async function heldEntries(of: string, paths: readonly string[], ask: Ask): Promise<JsonObject[]> {
  switch (of) {
    case "":
      return [];
    case "locks":
      return await inQueues(paths, ask);
    case "services":
      return await together(
        paths.filter((path) => parseSequentialPath(path) === undefined),
        ask,
      );
    default:
      throw new RequestError("INVALID_ARGUMENT", `of must be "locks" or "services"`);
  }
}

/**
 * All who hold or wait for the locks in whose queues these paths are: some may be on leases of other answers.
 * With them is who asks for the release of what these paths hold.
 */
async function inQueues(paths: readonly string[], ask: Ask): Promise<JsonObject[]> {
  const groups = new Set(paths.flatMap((path) => groupOfWorker(path) ?? []));
  const queues = new Set<string>();
  const add = (lock: string, kind: string): void => {
    for (const name of beside[kind] ?? [""]) queues.add(name === "" ? lock : `${lock}/${name}`);
  };
  for (const path of paths) {
    const directory = parseSequentialPath(path)?.directory;
    if (directory === undefined || isClaim(directory)) continue;
    const { key: lock, kind } = queueAt(directory);
    // Partitions are shown with the group whose workers have them.
    const partition = parsePartitionLock(lock);
    if (partition !== undefined && groups.has(partition.group)) continue;
    add(lock, kind);
  }
  const candidates = await together(paths.filter(mayBeEtcdContender), ask);
  for (const entry of candidates) {
    const position = queuePositionOf(queuedEntry(entry));
    if (position?.kind === "etcd") add(position.key, position.kind);
  }
  const found = await each([...queues], (path) => contenders(path, ask));
  const requests = await together(
    paths.filter((path) => releaseRequestTarget(path) !== undefined),
    ask,
  );
  return [...found.flat(), ...requests];
}

/** The first entries of the queue in a directory. */
async function contenders(path: string, ask: Ask): Promise<JsonObject[]> {
  const entries = await children(path, ask);
  const isCutBeforeEtcd =
    entries.length >= DIRECTORY_KEYS_MAX && textIn(entries.at(-1)?.path) < etcdStart(path);
  if (isCutBeforeEtcd) entries.push(...(await children(path, ask, etcdStart(path))));
  return entries.filter((entry) => queuePositionOf(queuedEntry(entry)) !== undefined);
}

/** Whether an etcd client was in the queue for a key at a revision. */
export async function hadEtcdContender(key: string, revision: number, ask: Ask): Promise<boolean> {
  const request = { path: key, revision, after: etcdStart(key), keysOnly: true, limit: DIRECTORY_KEYS_MAX };
  const { nodes } = await ask("KV/list", request);
  return objectsIn(nodes).some(
    ({ entry }) => queuePositionOf(queuedEntry(objectIn(entry ?? {})))?.kind === "etcd",
  );
}

function queuedEntry({ path, createRevision, leaseId }: JsonObject): QueuedEntry {
  return { path: textIn(path), createRevision: numberIn(createRevision), lease: textIn(leaseId ?? "0") };
}

/** The entries of these paths: those of one directory are read together. */
async function together(paths: readonly string[], ask: Ask): Promise<JsonObject[]> {
  const wanted = new Set(paths);
  const directories = new Map<string, number>();
  for (const path of wanted)
    directories.set(directoryOf(path), (directories.get(directoryOf(path)) ?? 0) + 1);
  const shared = [...directories].filter(([, keys]) => keys > 1);
  const found = await each(shared, ([directory]) => children(directory, ask));
  const entries = found.flat().filter(({ path }) => wanted.delete(textIn(path)));
  const others = await each([...wanted], async (path) => {
    const { entry } = await ask("KV/get", { path, consistency: "CONSISTENCY_SERIALIZABLE" }).catch(nothing);
    return entry === undefined ? [] : [objectIn(entry)];
  });
  return [...entries, ...others.flat()];
}

/** The first keys of a directory; none if the user may not read them. */
async function children(path: string, ask: Ask, after = ""): Promise<JsonObject[]> {
  const request = { path, after, limit: DIRECTORY_KEYS_MAX, consistency: "CONSISTENCY_SERIALIZABLE" };
  const { nodes } = await ask("KV/list", request).catch(nothing);
  return objectsIn(nodes).flatMap(({ entry }) => (entry === undefined ? [] : [objectIn(entry)]));
}

function nothing(): JsonObject {
  return {};
}
