import { holdersOf, waitersOf } from "#common/recipes/lock-queues";
import { bounds } from "../../bounds.js";
import type { Entry } from "../../kv/entry.js";
import type { ListOptions } from "../../kv/options.js";
import type { Listing } from "../../kv/outcome.js";
import type { Entered } from "../ownership/enter-queue.js";
import { isQueued, readQueuePages, readSince } from "../ownership/queue.js";
import type { QueueClient } from "../ownership/queue-client.js";

/** A semaphore, as one client uses it. */
export interface Semaphore {
  readonly client: QueueClient;
  readonly key: string;
  readonly permits: number;
}

/** A semaphore's holders and first waiters at one revision, so that no client is counted twice. */
export interface Occupancy {
  readonly holders: readonly Entry[];
  readonly waiters: readonly Entry[];
  readonly revision: number;
}

/** Reads the holders, and a waiter for each free permit but at least `waitersMin`, if there are so many. */
export async function readOccupancy(
  { client, key, permits }: Semaphore,
  waitersMin: number,
  options: ListOptions,
): Promise<Occupancy> {
  const { entries: holders, revision } = await queued(client, holdersOf(key), options);
  const count = Math.max(waitersMin, permits - holders.length);
  if (count === 0) return { holders, waiters: [], revision };
  const { entries: waiters } = await queued(client, waitersOf(key), { ...options, ...asOf(revision) }, count);
  return { holders, waiters, revision };
}

/**
 * The occupancy at the revision of a waiter's put. The response has listed the first waiters and, unless they
 * are many, all holders.
 */
export async function occupancyOnEntry(
  { client, key }: Semaphore,
  { entry, front, others: [held] }: Entered,
): Promise<Occupancy> {
  const holders =
    held?.more === false
      ? entriesIn(held, holdersOf(key))
      : (await queued(client, holdersOf(key), asOf(entry.token))).entries;
  return { holders, waiters: entriesIn(front, entry.key), revision: entry.token };
}

function entriesIn({ nodes }: Listing, queue: string): Entry[] {
  return nodes.flatMap(({ entry }) => (isQueued(queue, entry) ? entry : []));
}

/** The reads that each client has in progress. */
const reading = new WeakMap<QueueClient, Map<string, Promise<Occupancy>>>();

/**
 * Like `readOccupancy`, at revision `since` or later. A client's waiters share the read that is in progress,
 * so that a burst of them needs only a few.
 */
export async function sharedOccupancy(
  semaphore: Semaphore,
  waitersMin: number,
  since: number,
): Promise<Occupancy> {
  const { client, key, permits } = semaphore;
  const reads = reading.get(client) ?? new Map<string, Promise<Occupancy>>();
  reading.set(client, reads);
  const name = `${permits} ${waitersMin} ${key}`;
  for (;;) {
    const read =
      reads.get(name) ??
      readOccupancy(semaphore, waitersMin, readSince(since)).finally(() => reads.delete(name));
    reads.set(name, read);
    const occupancy = await read;
    if (occupancy.revision >= since) return occupancy;
  }
}

function asOf(revision: number): ListOptions {
  return { ...readSince(revision), revision };
}

/** Reads a queue's entries without their values, until it has `count` of them. */
async function queued(
  client: QueueClient,
  queue: string,
  options: ListOptions,
  count = Number.POSITIVE_INFINITY,
): Promise<{ readonly entries: Entry[]; readonly revision: number }> {
  const entries: Entry[] = [];
  let revision: number | undefined;
  const limit = Math.min(count, bounds.listPageNodes);
  for await (const page of readQueuePages(client, queue, { ...options, keysOnly: true, limit })) {
    revision ??= page.revision;
    entries.push(...entriesIn(page, queue));
    if (entries.length >= count) break;
  }
  return { entries, revision: revision ?? 0 };
}
