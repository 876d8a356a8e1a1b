import type { Entry } from "../../kv/entry.js";
import { type Assignment, assign, type Share } from "./assignment.js";

/** What a worker says about itself. */
export interface WorkerDetails {
  readonly weight: number;
  /** How many partitions it wants the group to have. */
  readonly partitions: number;
}

/** A group of workers at one revision. */
export interface Group {
  /** By id, in ascending order. */
  readonly workers: readonly Share[];
  readonly assignment: Assignment;
  /** The revision at which the assignment was made; 0 while there is none. */
  readonly epoch: number;
  /** The value of the next assignment; undefined if the present one fits. */
  readonly next: string | undefined;
  /** Everything that the next assignment depends on. */
  readonly cause: string;
}

/** The paths of a group's keys. */
export class GroupPaths {
  /** The key of the group. */
  readonly root: string;

  constructor(root: string) {
    this.root = root;
  }

  /** The key of the assignment, below which every worker has its own. */
  get workers(): string {
    return `${this.root}/workers`;
  }

  worker(id: string): string {
    return `${this.workers}/${id}`;
  }

  /** The lock that the worker of a partition holds. */
  partition(id: number): string {
    return `${this.root}/partitions/${id}`;
  }

  /** The group, from the assignment and what lies below it. */
  read(entries: readonly Entry[]): Group {
    const workers: Share[] = [];
    let partitions = 0;
    let root: Entry | undefined;
    for (const entry of entries) {
      if (entry.path === this.workers) root = entry;
      const details = detailsOf(entry);
      const id = entry.path.slice(this.workers.length + 1);
      if (id === "" || id.includes("/") || details === undefined) continue;
      workers.push({ id, weight: details.weight });
      // While workers are replaced by others that want a different number, the greater one holds.
      partitions = Math.max(partitions, details.partitions);
    }
    workers.sort((a, b) => (a.id < b.id ? -1 : 1));
    const present = root?.text() ?? "";
    const assignment = assignmentOf(root);
    const wanted = JSON.stringify({
      partitions,
      workers: Object.fromEntries(assign(assignment, workers, partitions)),
    });
    const epoch = root?.modRevision ?? 0;
    return {
      workers,
      assignment,
      epoch,
      next: wanted === present ? undefined : wanted,
      cause: JSON.stringify([workers, partitions, epoch]),
    };
  }
}

function detailsOf(entry: Entry): WorkerDetails | undefined {
  const { weight, partitions } = fieldsOf(entry);
  const isWhole = typeof weight === "number" && typeof partitions === "number";
  return isWhole && weight >= 0 && Number.isSafeInteger(partitions) ? { weight, partitions } : undefined;
}

/** An invalid value counts as no assignment: the next one replaces it. */
function assignmentOf(entry: Entry | undefined): Assignment {
  const { workers } = entry === undefined ? {} : fieldsOf(entry);
  if (typeof workers !== "object" || workers === null) return new Map();
  return new Map(
    Object.entries(workers).map(([id, partitions]: [string, unknown]) => [
      id,
      Array.isArray(partitions) ? partitions.filter((each) => Number.isSafeInteger(each) && each >= 0) : [],
    ]),
  );
}

function fieldsOf(entry: Entry): Readonly<Record<string, unknown>> {
  try {
    const value: unknown = entry.json();
    return typeof value === "object" && value !== null ? { ...value } : {};
  } catch {
    return {};
  }
}
