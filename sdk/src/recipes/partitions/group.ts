import { type GroupPaths, parseAssignment, parseWorker } from "#common/recipes/partition-groups";
import type { Entry } from "../../kv/entry.ts";
import { type Assignment, assign, type Share } from "./assignment.ts";

/** A group of workers at one revision. */
export interface Group {
  /** The workers, sorted by ID. */
  readonly workers: readonly Share[];
  readonly assignment: Assignment;
  /** The revision at which the assignment was made; 0 while there is none. */
  readonly epoch: number;
  /** The encoded next assignment; undefined if the current one needs no change. */
  readonly next: string | undefined;
  /** A fingerprint of the inputs of the next assignment, used to detect changes. */
  readonly cause: string;
}

/** Reads a group from the entries of its assignment and its workers. */
export function readGroup(paths: GroupPaths, entries: readonly Entry[]): Group {
  const workers: Share[] = [];
  let partitions = 0;
  let root: Entry | undefined;
  for (const entry of entries) {
    if (entry.path === paths.workers) root = entry;
    const details = parseWorker(entry.text());
    const id = entry.path.slice(paths.workers.length + 1);
    if (id === "" || id.includes("/") || details === undefined) continue;
    workers.push({ id, weight: details.weight });
    // If workers disagree on the partition count, as during a rollout, the highest count applies.
    partitions = Math.max(partitions, details.partitions);
  }
  workers.sort((a, b) => (a.id < b.id ? -1 : 1));
  const present = root?.text() ?? "";
  const assignment = parseAssignment(present).workers;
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
