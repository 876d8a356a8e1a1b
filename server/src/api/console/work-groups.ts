import type { JsonObject, JsonValue } from "@bufbuild/protobuf";
import { parseSequentialPath } from "@quorate/common/recipes/lock-queues";
import {
  GroupPaths,
  groupDirectories,
  parseAssignment,
  parsePartitionLock,
  parseWorker,
} from "@quorate/common/recipes/partition-groups";
import { type Ask, objectIn, objectsIn, textIn } from "./ask.js";
import { findDirectories, nameOf } from "./directories.js";

/** Workers and partitions of a group that are told of. */
const WORKERS_MAX = 1_000;
const PARTITIONS_MAX = 10_000;

/**
 * Finds the groups of workers below `path` that share partitions. The SDK keeps who has which to do in
 * GROUP/workers, each worker in a key below, and who works on a partition now in the queue of the lock
 * GROUP/partitions/NUMBER.
 */
export function workGroups(request: JsonObject, ask: Ask): Promise<JsonObject> {
  return findDirectories(textIn(request.path, "path"), ask, async (path, children) => {
    const isGroup =
      children.every(({ name }) => Object.hasOwn(groupDirectories, name)) &&
      children.some(({ name, isKey }) => name === groupDirectories.workers && isKey);
    return isGroup ? await groupAt(path, ask) : undefined;
  });
}

async function groupAt(path: string, ask: Ask): Promise<JsonObject> {
  const paths = new GroupPaths(path);
  const { entry } = await ask("KV/get", { path: paths.workers });
  const { partitions, workers: assigned } = parseAssignment(valueIn(entry));
  const { nodes } = await ask("KV/list", { path: paths.workers, limit: WORKERS_MAX });
  const present = new Map(
    objectsIn(nodes).map((node) => [
      nameOf(textIn(node.path)),
      parseWorker(valueIn(node.entry))?.weight ?? 0,
    ]),
  );
  const owned = await owners(paths, ask);
  const names = [...new Set([...present.keys(), ...assigned.keys()])].sort();
  return {
    path,
    partitions,
    workers: names.map((id) => ({
      id,
      // One that is gone keeps its partitions until the others have settled.
      weight: present.get(id) ?? 0,
      isHere: present.has(id),
      assigned: [...(assigned.get(id) ?? [])],
      owned: owned.get(id) ?? [],
    })),
  };
}

/** The partitions that each worker owns: the first in the queue of its lock has its name. */
async function owners(paths: GroupPaths, ask: Ask): Promise<ReadonlyMap<string, number[]>> {
  const owned = new Map<string, number[]>();
  const seen = new Set<string>();
  let after: string | undefined;
  for (let more: JsonValue = true, read = 0; more === true && read < PARTITIONS_MAX; ) {
    const page = await ask("KV/list", {
      path: paths.partitions,
      recursive: true,
      limit: 1_000,
      ...(after === undefined ? {} : { after }),
    });
    const nodes = objectsIn(page.nodes);
    for (const { path: place, entry } of nodes) {
      const lock = parseSequentialPath(textIn(place))?.directory ?? "";
      const partition = parsePartitionLock(lock)?.id;
      if (partition === undefined || seen.has(lock)) continue;
      seen.add(lock);
      const worker = valueIn(entry);
      owned.set(worker, [...(owned.get(worker) ?? []), partition]);
    }
    read += nodes.length;
    after = textIn(nodes.at(-1)?.path);
    more = page.more ?? false;
  }
  for (const partitions of owned.values()) partitions.sort((a, b) => a - b);
  return owned;
}

function valueIn(entry: JsonValue | undefined): string {
  return entry === undefined ? "" : Buffer.from(textIn(objectIn(entry).value), "base64").toString("utf8");
}
