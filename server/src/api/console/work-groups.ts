import type { JsonObject } from "@bufbuild/protobuf";
import { nameOf } from "#common/key-paths";
import { parseSequentialPath } from "#common/recipes/lock-queues";
import {
  GroupPaths,
  groupOfAssignment,
  isAssignment,
  parseAssignment,
  parsePartitionLock,
  parseWorker,
} from "#common/recipes/partition-groups";
import { type Reader, valueText } from "./console-client.ts";
import type { Finder } from "./finder.ts";

/** Maximum workers reported per group. */
const WORKERS_MAX = 1_000;
/** Maximum lock entries read per group: an owner and a waiter for the largest number of partitions. */
const ENTRIES_MAX = 20_000;

/**
 * Finds the worker groups that share partitions. The SDK stores the assignment in GROUP/workers, each worker
 * in a key below it, and a partition's current owner in the lock queue GROUP/partitions/NUMBER.
 */
export async function workGroups(finder: Finder): Promise<JsonObject[]> {
  return await finder.each(await finder.find(groupOfAssignment), (path) => groupAt(path, finder));
}

/** Returns undefined if the key that is named like an assignment has some other value. */
async function groupAt(path: string, finder: Finder): Promise<JsonObject | undefined> {
  const { reader } = finder;
  const paths = new GroupPaths(path);
  const text = valueText(await reader.get(paths.workers));
  if (!isAssignment(text)) return undefined;
  const { partitions, workers: assigned } = parseAssignment(text);
  const { nodes, more } = await reader.list(paths.workers, { limit: WORKERS_MAX });
  if (more) finder.omit();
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
  for (let more = true, read = 0; more && read < ENTRIES_MAX;) {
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
      owned.getOrInsert(worker, []).push(partition);
    }
    read += nodes.length;
    after = nodes.at(-1)?.path ?? "";
    more = page.more;
  }
  for (const partitions of owned.values()) partitions.sort((a, b) => a - b);
  return owned;
}
