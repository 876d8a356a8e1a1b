import { sequentialKey } from "../../../server/src/state-machine/index.ts";
import { isByHand } from "../invariants/queue-entries.ts";
import type { ClientContext } from "./client.ts";
import { electionPath } from "./elections.ts";
import { lockPaths } from "./locks.ts";

/** An entry of a queue. */
interface Found {
  readonly path: string;
  readonly createRevision: number;
}

/** One way to tamper with an entry; `queue` is the path of its lock or election. */
type Act = (context: ClientContext, found: Found, queue: string) => Promise<void>;

const queues = [...lockPaths, electionPath] as const;

/** Chance of first removing a manually created entry, which could block the queue. */
const TIDIES_CHANCE = 0.7;

const acts: readonly Act[] = [
  remove,
  remove,
  // Detach the entry from its lease, or attach it to this client's, so that it no longer expires with its
  // contender.
  (context, { path }) => write(context, path, false),
  (context, { path }) => write(context, path, true),
  async (context, found) => {
    await remove(context, found);
    await write(context, found.path, context.random.chance(0.5));
  },
  // Insert an entry at the head of the queue, or between this entry and the next contender's.
  (context, _found, queue) => write(context, sequentialKey(queue, 0), true),
  (context, { path }) => write(context, `${path}/x`, true),
];

/**
 * Deletes, overwrites and recreates the queue entries of locks and elections. Targets entries of owners and
 * waiters, and entries that were written directly earlier.
 */
export async function runVandal(context: ClientContext, meanMs: number): Promise<void> {
  const { random, stopping, ending, sleep } = context;
  while (!stopping()) {
    await sleep(random.exponential(meanMs));
    if (stopping()) break;
    await find(context, random.pick(queues), async (entries, queue) => {
      const byHand = entries.filter(({ path, createRevision }) => isByHand({ key: path, createRevision }));
      const tidied = byHand.length > 0 && random.chance(TIDIES_CHANCE) ? random.pick(byHand) : undefined;
      if (tidied !== undefined) await remove(context, tidied);
      else if (entries.length > 0) await random.pick(acts)(context, random.pick(entries), queue);
    });
  }
  if (ending()) await removeWaiters(context);
}

/**
 * Deletes waiters' entries at the end of a run. Owners no longer release then, so a waiter notices only if it
 * watches its own entry.
 */
async function removeWaiters(context: ClientContext): Promise<void> {
  const { random, sleep } = context;
  await sleep(random.between(200, 1_500));
  for (const queue of lockPaths) {
    await find(context, queue, async (entries) => {
      const last = entries.at(-1);
      if (entries.length > 1 && last !== undefined && random.chance(0.5)) await remove(context, last);
    });
  }
}

async function find(
  { quorate, recorder }: ClientContext,
  queue: string,
  act: (entries: readonly Found[], queue: string) => Promise<void>,
): Promise<void> {
  try {
    const { nodes } = await quorate.list(queue, { recursive: true });
    await act(
      nodes.flatMap(({ entry }) => entry ?? []),
      queue,
    );
  } catch (error) {
    recorder.failed("vandal", error);
  }
}

async function remove({ quorate, recorder }: ClientContext, { path }: Found): Promise<void> {
  await recorder.call({ f: "delete", path, fence: undefined }, async () => {
    const { revision, deleted } = await quorate.delete(path);
    return { f: "delete", revision, deleted };
  });
}

async function write({ quorate, recorder }: ClientContext, path: string, leased: boolean): Promise<void> {
  const value = recorder.freshValue();
  await recorder.call({ f: "put", path, value, fence: undefined }, async () => {
    const { revision } = await quorate.put(path, value, leased ? { lease: "session" } : {});
    return { f: "put", revision, previous: undefined };
  });
}
