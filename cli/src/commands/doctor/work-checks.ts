import type { Finding } from "@quorate/common/health/finding";
import { type Job, jobProblems, readJob } from "@quorate/common/health/jobs";
import { eachPermitted } from "@quorate/common/recipes/each-limited";
import { jobOfRecord } from "@quorate/common/recipes/job-record";
import { GroupPaths, groupOfAssignment, parseAssignment } from "@quorate/common/recipes/partition-groups";
import { searchPaths } from "@quorate/common/recipes/path-search";
import type { Quorate } from "@quorate/sdk";
import { hasCode } from "../../errors/has-code.js";
import { count } from "../../output/quantity.js";
import { jobReader } from "../cron/job-reader.js";
import { wholeStore } from "../keys/foreign-names.js";

/** When the search for jobs and partitions gives up. It takes a second or two on a typical cluster. */
const searchLimits = { pagesMax: 300, foundMax: 2_000 };
/** The keys in each page of the search for top-level directories. */
const PAGE_KEYS = 200;
/** The maximum number of requests made to find the top-level directories of keys without a leading slash. */
const TOP_LEVEL_PAGES_MAX = 100;
/**
 * The delay before unowned partitions are checked again, in milliseconds, since a handover may be in
 * progress.
 */
const HAND_OVER_MS = 2_000;
/** The maximum partition count. A key with a larger count is not a partition assignment. */
const PARTITIONS_MAX = 10_000;
/** The maximum number of partitions listed in a finding. */
const NAMED_MAX = 10;

const listOptions = { keysOnly: true, limit: PAGE_KEYS, consistency: "serializable" } as const;

type Reader = Pick<Quorate, "get" | "list">;

/** A set of partitions that the SDK's `partitions` recipe stores below `root`. */
interface SharedWork {
  readonly root: string;
  readonly partitions: number;
  readonly workers: number;
}

const incomplete: Finding = {
  severity: "note",
  check: "work-search",
  node: null,
  problem: "only some of the keys were searched for jobs and partitions",
  advice: "`quorate cron ls` checks all jobs.",
};

/**
 * Reports jobs that are overdue or have failed, and partitions that have no owner. Returns nothing if the
 * caller lacks read permission.
 */
export async function workFindings(client: Reader): Promise<Finding[]> {
  try {
    const { found, isAll } = await searchPaths(
      (path, options) => client.list(path, { ...options, consistency: "serializable" }),
      ["/", ...(await unslashedDirectories(client))],
      (path) => (jobOfRecord(path) ?? groupOfAssignment(path)) && path,
      searchLimits,
    );
    const jobs = await eachPermitted(
      found.flatMap((path) => jobOfRecord(path) ?? []),
      (key) => readJob(jobReader(client), key),
    );
    const groups = await eachPermitted(
      found.flatMap((path) => groupOfAssignment(path) ?? []),
      (root) => sharedWork(client, root),
    );
    return [
      ...jobs.found.flatMap(jobFindings),
      ...(await groupFindings(client, groups.found)),
      ...(isAll && jobs.isAll && groups.isAll ? [] : [incomplete]),
    ];
  } catch {
    // Cluster errors are reported by the other checks.
    return [];
  }
}

function jobFindings(job: Job): Finding[] {
  return jobProblems(job, Date.now()).map(({ problem, advice }) => ({
    severity: "risky",
    check: "jobs",
    node: null,
    problem: `the job ${job.key} ${problem}`,
    advice,
  }));
}

async function groupFindings(client: Reader, groups: readonly SharedWork[]): Promise<Finding[]> {
  const idle = await unowned(client, groups);
  if (idle.size === 0) return [];
  await new Promise((resolve) => setTimeout(resolve, HAND_OVER_MS));
  const still = await unowned(client, [...idle.keys()]);
  return [...still].flatMap(([work, free]) => {
    const lasting = free.filter((partition) => idle.get(work)?.includes(partition));
    return lasting.length === 0 ? [] : [finding(work, lasting)];
  });
}

function finding({ root, partitions, workers }: SharedWork, free: readonly number[]): Finding {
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

/** Returns undefined if `root` has no assignment of partitions. */
async function sharedWork(client: Reader, root: string): Promise<SharedWork | undefined> {
  const path = new GroupPaths(root).workers;
  const partitions = await partitionsOf(client, path);
  if (partitions === 0) return undefined;
  const { nodes } = await client.list(path, { ...listOptions, limit: PARTITIONS_MAX });
  return { root, partitions, workers: nodes.length };
}

/**
 * The top-level directories of the keys without a leading slash, such as `etcd:app`. They can only be listed
 * recursively, so each request skips the rest of the directory in which the previous one ended.
 */
async function unslashedDirectories(client: Reader): Promise<string[]> {
  const directories = new Set<string>();
  let after: string | undefined;
  try {
    for (let pages = 0; pages < TOP_LEVEL_PAGES_MAX; pages += 1) {
      const { nodes, more } = await client.list(wholeStore, { ...listOptions, recursive: true, after });
      for (const { path } of nodes) {
        const slash = path.indexOf("/");
        const directory = slash === 0 ? wholeStore : path.slice(0, slash);
        if (slash >= 0 && directory !== wholeStore) directories.add(directory);
        after = slash < 0 ? path : `${directory}/%ff`;
      }
      if (!more) break;
    }
  } catch (error) {
    // Only administrators may list the whole store, and servers without the etcd API have only paths.
    if (!hasCode(error, "PERMISSION_DENIED") && !hasCode(error, "INVALID_ARGUMENT")) throw error;
  }
  return [...directories];
}

/** Returns the partition count of an assignment, or 0 if the key does not hold an assignment. */
async function partitionsOf(client: Reader, path: string): Promise<number> {
  const entry = await client.get(path, { consistency: "serializable" });
  const { partitions } = parseAssignment(entry?.text() ?? "");
  return partitions <= PARTITIONS_MAX ? partitions : 0;
}

/** Returns the unowned partitions of each partition set that has any. */
async function unowned(
  client: Reader,
  works: readonly SharedWork[],
): Promise<Map<SharedWork, readonly number[]>> {
  const idle = new Map<SharedWork, readonly number[]>();
  for (const work of works) {
    const owned = await ownedOf(client, new GroupPaths(work.root).partitions);
    const free = Array.from({ length: work.partitions }, (_, id) => id).filter((id) => !owned.has(id));
    if (free.length > 0) idle.set(work, free);
  }
  return idle;
}

/** Returns the partitions under `path` that are currently locked by an owner. */
async function ownedOf(client: Reader, path: string): Promise<Set<number>> {
  const owned = new Set<number>();
  let after: string | undefined;
  for (;;) {
    const { nodes, more } = await client.list(path, { keysOnly: true, limit: PARTITIONS_MAX, after });
    for (const node of nodes) if (node.childCount > 0) owned.add(Number(node.path.slice(path.length + 1)));
    after = nodes.at(-1)?.path;
    if (!more || after === undefined) return owned;
  }
}
