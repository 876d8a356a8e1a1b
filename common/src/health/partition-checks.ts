import { count } from "../format.ts";
import { GroupPaths, parseAssignment } from "../recipes/partition-groups.ts";
import type { Finding } from "./finding.ts";
import type { StoreReader } from "./store-reader.ts";

/** The delay before unowned partitions are checked again, in milliseconds, since a handover may be in progress. */
const HAND_OVER_MS = 2_000;
/** The maximum partition count. A key with a larger count is not a partition assignment. */
const PARTITIONS_MAX = 10_000;
/** The maximum number of partitions listed in a finding. */
const NAMED_MAX = 10;

/** A set of partitions that the SDK's `partitions` recipe stores below `root`. */
interface SharedWork {
  readonly root: string;
  readonly partitions: number;
  readonly workers: number;
  /** The partitions without an owner. */
  readonly free: readonly number[];
}

/** Reads a group. Returns undefined if `root` has no assignment of partitions, or all have an owner. */
export async function unownedWork(reader: StoreReader, root: string): Promise<SharedWork | undefined> {
  const paths = new GroupPaths(root);
  const { partitions } = parseAssignment((await reader.text(paths.workers)) ?? "");
  if (partitions === 0 || partitions > PARTITIONS_MAX) return undefined;
  const owned = await ownedOf(reader, paths.partitions);
  const free = Array.from({ length: partitions }, (_, id) => id).filter((id) => !owned.has(id));
  if (free.length === 0) return undefined;
  const { nodes } = await reader.list(paths.workers, { keysOnly: true, limit: PARTITIONS_MAX });
  return { root, partitions, workers: nodes.length, free };
}

/** Reports the partitions that still have no owner after the time of a handover. */
export async function partitionFindings(
  reader: StoreReader,
  groups: readonly SharedWork[],
): Promise<Finding[]> {
  if (groups.length > 0) await new Promise((resolve) => setTimeout(resolve, HAND_OVER_MS));
  const findings: Finding[] = [];
  for (const work of groups) {
    const owned = await ownedOf(reader, new GroupPaths(work.root).partitions);
    const free = work.free.filter((id) => !owned.has(id));
    if (free.length > 0) findings.push(finding({ ...work, free }));
  }
  return findings;
}

function finding({ root, partitions, workers, free }: SharedWork): Finding {
  const about = { check: "partitions", node: null } as const;
  if (workers === 0) {
    return {
      ...about,
      severity: "note",
      problem: `no worker is running for the ${partitions} partitions of ${root}`,
      advice: `Start its workers. If they are permanently gone, run \`quorate del ${new GroupPaths(root).workers}\`.`,
    };
  }
  const named = `${free.slice(0, NAMED_MAX).join(", ")}${free.length > NAMED_MAX ? ", …" : ""}`;
  return {
    ...about,
    severity: "risky",
    problem: `${free.length} of ${partitions} partitions of ${root} have no owner, though it has ${count(workers, "worker")}: ${named}`,
    advice:
      "Check the workers' logs: work that keeps failing releases its partition each time. Restart any worker that hangs.",
  };
}

/** Returns the partitions under `path` that are currently locked by an owner. */
async function ownedOf(reader: StoreReader, path: string): Promise<Set<number>> {
  const owned = new Set<number>();
  for (let page = {}; ;) {
    const { nodes, more } = await reader.list(path, { keysOnly: true, limit: PARTITIONS_MAX, ...page });
    for (const node of nodes) if (node.childCount > 0) owned.add(Number(node.path.slice(path.length + 1)));
    if (!more) return owned;
    page = { after: nodes.at(-1)?.path };
  }
}
