import type { JsonObject } from "@bufbuild/protobuf";
import { parseSequentialPath } from "@quorate/common/recipes/lock-queues";
import {
  GroupPaths,
  groupDirectories,
  parseAssignment,
  parsePartitionLock,
  parseWorker,
} from "@quorate/common/recipes/partition-groups";
import { type Reader, valueText } from "./console-client.js";
import { findDirectories, nameOf } from "./directories.js";
import { textIn } from "./json-request.js";

/** Maximum workers and partitions reported per group. */
const WORKERS_MAX = 1_000;
const PARTITIONS_MAX = 10_000;

/**
 * Finds the worker groups below `path` that share partitions. The SDK stores the assignment in GROUP/workers,
 * each worker in a key below it, and a partition's current owner in the lock queue GROUP/partitions/NUMBER.
 */
export function workGroups(request: JsonObject, reader: Reader): Promise<JsonObject> {
  return findDirectories(textIn(request.path, "path"), reader, async (path, children) => {
    const isGroup =
      children.every(({ name }) => Object.hasOwn(groupDirectories, name)) &&
      children.some(({ name, isKey }) => name === groupDirectories.workers && isKey);
    return isGroup ? await groupAt(path, reader) : undefined;
  });
}

async function groupAt(path: string, reader: Reader): Promise<JsonObject> {
  const paths = new GroupPaths(path);
  const entry = await reader.get(paths.workers);
  const { partitions, workers: assigned } = parseAssignment(valueText(entry));
  const { nodes } = await reader.list(paths.workers, { limit: WORKERS_MAX });
  const present = new Map(
    nodes.map((node) => [nameOf(node.path), parseWorker(valueText(node.entry))?.weight ?? 0]),
  );
  const leases = new Map(nodes.map((node) => [nameOf(node.path), String(node.entry?.lease ?? 0)]));
  const owned = await owners(paths, reader);
  const names = [...new Set([...present.keys(), ...assigned.keys()])].sort();
  return {
    path,
    partitions,
    workers: names.map((id) => ({
      id,
      // A departed worker keeps its partitions until the group rebalances.
      weight: present.get(id) ?? 0,
      isHere: present.has(id),
      leaseId: leases.get(id) ?? "0",
      assigned: [...(assigned.get(id) ?? [])],
      owned: owned.get(id) ?? [],
    })),
  };
}

/** The partitions that each worker owns. The first entry in a partition's lock queue names the owner. */
async function owners(paths: GroupPaths, reader: Reader): Promise<ReadonlyMap<string, number[]>> {
  const owned = new Map<string, number[]>();
  const seen = new Set<string>();
  let after = "";
  for (let more = true, read = 0; more && read < PARTITIONS_MAX;) {
    const page = await reader.list(paths.partitions, {
      recursive: true,
      limit: 1_000,
      after,
    });
    const { nodes } = page;
    for (const { path: place, entry } of nodes) {
      const lock = parseSequentialPath(place)?.directory ?? "";
      const partition = parsePartitionLock(lock)?.id;
      if (partition === undefined || seen.has(lock)) continue;
      seen.add(lock);
      const worker = valueText(entry);
      owned.set(worker, [...(owned.get(worker) ?? []), partition]);
    }
    read += nodes.length;
    after = nodes.at(-1)?.path ?? "";
    more = page.more;
  }
  for (const partitions of owned.values()) partitions.sort((a, b) => a - b);
  return owned;
}
