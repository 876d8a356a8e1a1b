// The key layout of a group of workers that share partitions.
import { parseObject } from "../json.ts";

/** The children of a group's key. */
const groupDirectories = { workers: "workers", partitions: "partitions" } as const;

/** The paths of a group's keys. */
export class GroupPaths {
  /** The key of the group. */
  readonly root: string;

  constructor(root: string) {
    this.root = root;
  }

  /** The key that stores the partition assignment. Each worker registers a key below it. */
  get workers(): string {
    return `${this.root}/${groupDirectories.workers}`;
  }

  worker(id: string): string {
    return `${this.workers}/${id}`;
  }

  /** The directory of the partitions' locks. */
  get partitions(): string {
    return `${this.root}/${groupDirectories.partitions}`;
  }

  /** The lock that the owner of a partition holds. */
  partition(id: number): string {
    return `${this.partitions}/${id}`;
  }
}

/** Returns the group whose assignment would be stored at `path`, or undefined if there is none. */
export function groupOfAssignment(path: string): string | undefined {
  return /^(.+)\/workers$/s.exec(path)?.[1];
}

/** Whether a value has the form of an assignment. */
export function isAssignment(text: string): boolean {
  const { partitions, workers } = parseObject(text);
  return typeof partitions === "number" && typeof workers === "object";
}

/** Parses the path of a partition lock. Returns undefined for any other path. */
export function parsePartitionLock(
  path: string,
): { readonly group: string; readonly id: number } | undefined {
  const [, group, id] = /^(.+)\/partitions\/(\d+)$/.exec(path) ?? [];
  return group === undefined ? undefined : { group, id: Number(id) };
}

/** The value of a worker's key. */
export interface WorkerDetails {
  readonly weight: number;
  /** The total partition count that this worker is configured with. */
  readonly partitions: number;
}

/** Parses the value of a worker's key; undefined if it is invalid. */
export function parseWorker(text: string): WorkerDetails | undefined {
  const { weight, partitions } = parseObject(text);
  if (typeof weight !== "number" || typeof partitions !== "number") return undefined;
  return weight >= 0 && Number.isSafeInteger(partitions) ? { weight, partitions } : undefined;
}

/** The value of a group's `workers` key. */
export interface StoredAssignment {
  /** The number of partitions. */
  readonly partitions: number;
  /** The partitions of each worker, by worker ID. */
  readonly workers: ReadonlyMap<string, readonly number[]>;
}

/** Parses an assignment. An invalid value is treated as empty, and is overwritten by the next assignment. */
export function parseAssignment(text: string): StoredAssignment {
  const { partitions, workers } = parseObject(text);
  if (typeof workers !== "object" || workers === null) return { partitions: 0, workers: new Map() };
  const assigned = Object.entries(workers).map(
    ([id, own]: [string, unknown]) => [id, Array.isArray(own) ? own.filter(isCount) : []] as const,
  );
  return { partitions: isCount(partitions) ? partitions : 0, workers: new Map(assigned) };
}

function isCount(value: unknown): value is number {
  return Number.isSafeInteger(value) && Number(value) >= 0;
}
