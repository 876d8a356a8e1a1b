import { type Change, type Entry, isSequential } from "../../../server/src/state-machine/index.ts";
import type { ClientEvent } from "../observation.ts";
import { groupPath, PARTITION_COUNT } from "../workload/partitions.ts";
import { textOf } from "./entry-text.ts";
import { violated } from "./violation.ts";

type PartitionEvent = Extract<
  ClientEvent,
  { kind: "partitionHeld" | "partitionLeft" | "workerJoined" | "workerLeaves" | "workerLeft" }
>;

const locks = `${groupPath}/partitions/`;
const assignment = `${groupPath}/workers`;

/** How long clock drift may let a worker believe that it still owns a lost partition. */
const UNAWARE_MS_MAX = 100;
/**
 * Maximum milliseconds for which partitions may move or have no worker after the healed cluster has settled.
 */
const SETTLED_MS_MAX = 7_500;

/** The lock queue of a partition, ordered by token. The first entry is the owner. */
interface Queue {
  /** Maps each token to its worker's ID. */
  readonly tokens: Map<number, string>;
  /** When each entry was deleted. */
  readonly goneMs: Map<number, number>;
}

/**
 * PARTITION: a worker owns a partition until it is signalled to stop, so a partition never has two workers.
 * It releases the partition only after its work has ended, and no work continues after it leaves. In a
 * settled cluster with workers, every partition is held by its assignee, none moves, and every leave
 * completes.
 */
export class Partitions {
  readonly #queues = new Map<string, Queue>();
  readonly #workers = new Set<string>();
  /** When each client started to leave the group. */
  readonly #leavingMs = new Map<string, number>();
  /** The paths and tokens of the partitions that each client is processing. */
  readonly #works = new Map<string, Set<string>>();
  /** The worker of each partition. */
  #assigned: ReadonlyMap<number, string> = new Map();
  #assignedMs = 0;
  #taken = 0;

  /** How often work on a partition ended. */
  get taken(): number {
    return this.#taken;
  }

  /** Processes the changes of one revision. */
  changed(changes: readonly Change[], trueMs: number): void {
    for (const { key, entry, previous } of changes) {
      if (key === assignment) {
        this.#assigned = assignedBy(entry);
        this.#assignedMs = trueMs;
      }
      if (!key.startsWith(locks)) continue;
      const path = key.slice(0, key.lastIndexOf("/"));
      const { tokens, goneMs } = this.#queue(path);
      if (entry !== undefined && isSequential(path, entry))
        tokens.set(entry.createRevision, textOf(entry) ?? "");
      if (entry !== undefined || previous === undefined) continue;
      tokens.delete(previous.createRevision);
      goneMs.set(previous.createRevision, trueMs);
    }
  }

  event(event: PartitionEvent): void {
    const { client, trueMs } = event;
    switch (event.kind) {
      case "workerJoined":
        this.#workers.add(client);
        return;
      case "workerLeaves":
        this.#workers.delete(client);
        this.#leavingMs.set(client, trueMs);
        return;
      case "workerLeft": {
        this.#leavingMs.delete(client);
        const goingOn = [...this.#worksOf(client)];
        if (goingOn.length === 0) return;
        violated("PARTITION", `${client} has left, and its work on ${goingOn.join()} goes on`, { ...event });
        return;
      }
      case "partitionHeld": {
        const { path, token } = event;
        this.#worksOf(client).add(`${path} ${token}`);
        const { tokens, goneMs } = this.#queue(path);
        if (Math.min(...tokens.keys()) === token) return;
        const lostMs = goneMs.get(token);
        if (lostMs !== undefined && trueMs <= lostMs + UNAWARE_MS_MAX) return;
        const details = { path, token, client, tokens: [...tokens.keys()], lostMs, trueMs };
        violated("PARTITION", `${client} works on ${path}, which it does not own`, details);
        return;
      }
      case "partitionLeft":
        this.#taken += 1;
        this.#worksOf(client).delete(`${event.path} ${event.token}`);
        if (event.code !== "CLOSED") return;
        violated("PARTITION", `${client} let go of ${event.path} before its work had ended`, { ...event });
    }
  }

  /** Records that the client can no longer report events. */
  outOfReach(client: string): void {
    this.#workers.delete(client);
    this.#leavingMs.delete(client);
    this.#works.delete(client);
  }

  /** Checks at the end of a run that the assignment has settled. */
  finish(settledMs: number, trueMs: number): void {
    if (trueMs <= settledMs + SETTLED_MS_MAX) return;
    for (const [client, sinceMs] of this.#leavingMs) {
      if (trueMs <= Math.max(sinceMs, settledMs) + SETTLED_MS_MAX) continue;
      violated("PARTITION", `${client} does not get away from its group`, { sinceMs, settledMs, trueMs });
    }
    if (this.#workers.size === 0) return;
    const details = { workers: [...this.#workers], assignedMs: this.#assignedMs, settledMs, trueMs };
    if (this.#assignedMs > settledMs + SETTLED_MS_MAX) {
      violated("PARTITION", "partitions still move in a cluster that has settled", details);
    }
    for (let id = 0; id < PARTITION_COUNT; id += 1) {
      const { tokens } = this.#queue(`${locks}${id}`);
      if (tokens.size === 0) violated("PARTITION", `nobody works on partition ${id}`, details);
      const [worker, assigned] = [tokens.get(Math.min(...tokens.keys())), this.#assigned.get(id)];
      if (worker === assigned || trueMs <= this.#assignedMs + SETTLED_MS_MAX) continue;
      violated("PARTITION", `${worker} keeps partition ${id}, which is assigned to ${assigned}`, details);
    }
  }

  #worksOf(client: string): Set<string> {
    const known = this.#works.get(client) ?? new Set();
    this.#works.set(client, known);
    return known;
  }

  #queue(path: string): Queue {
    const known = this.#queues.get(path);
    if (known !== undefined) return known;
    const queue = { tokens: new Map<number, string>(), goneMs: new Map<number, number>() };
    this.#queues.set(path, queue);
    return queue;
  }
}

function assignedBy(entry: Entry | undefined): ReadonlyMap<number, string> {
  const { workers } = JSON.parse(textOf(entry) ?? '{"workers":{}}') as {
    readonly workers: Readonly<Record<string, readonly number[]>>;
  };
  return new Map(Object.entries(workers).flatMap(([id, own]) => own.map((partition) => [partition, id])));
}
