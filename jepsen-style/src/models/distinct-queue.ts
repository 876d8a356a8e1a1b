import type { Operation } from "./model.ts";
import { Zones } from "./zones.ts";

/** An enqueue or a dequeue. The value of a dequeue is undefined if it is unknown. */
type QueueOperation = Operation<{ readonly f: "enqueue" | "dequeue"; readonly value: string | undefined }>;

/** When a value's enqueue and dequeue began and ended. */
interface Item {
  readonly enqueueStart: number;
  readonly enqueueEnd: number;
  dequeueStart: number;
  dequeueEnd: number;
}

const NEVER = Number.POSITIVE_INFINITY;

/**
 * Decides in O(n log n) whether a queue's history is linearizable; undefined if a value is enqueued twice.
 * With distinct values, only four patterns make a history illegal (Henzinger, Sezgin and Vafeiadis, 2013): a
 * value is dequeued before it was enqueued, or twice, or ahead of one that was enqueued strictly earlier; or
 * a dequeue returns `empty` although the queue held some value throughout.
 */
export function decideQueue(operations: readonly QueueOperation[], empty: string): boolean | undefined {
  const items = new Map<string | undefined, Item>();
  for (const { call, invokedAt, completedAt = NEVER } of operations) {
    if (call.f !== "enqueue") continue;
    if (items.has(call.value)) return undefined;
    items.set(call.value, {
      enqueueStart: invokedAt,
      enqueueEnd: completedAt,
      dequeueStart: NEVER,
      dequeueEnd: NEVER,
    });
  }
  const dequeues = operations.filter(({ call }) => call.f === "dequeue");
  for (const { call, invokedAt, completedAt } of dequeues) {
    if (completedAt === undefined || call.value === empty) continue;
    if (call.value === undefined) return undefined;
    const item = items.get(call.value);
    if (item === undefined || item.dequeueEnd !== NEVER || completedAt < item.enqueueStart) return false;
    item.dequeueStart = invokedAt;
    item.dequeueEnd = completedAt;
  }
  const byEnqueueEnd = [...items.values()].sort((a, b) => a.enqueueEnd - b.enqueueEnd || 0);
  const empties = dequeues.filter(
    ({ call, completedAt }) => completedAt !== undefined && call.value === empty,
  );
  const unknown = dequeues
    .filter(({ completedAt }) => completedAt === undefined)
    .sort((a, b) => a.invokedAt - b.invokedAt);
  const blind = unknown.filter(({ call }) => call.value === undefined);
  // Minimisation can drop the completion of a dequeue, so a dequeue with an unknown outcome may still have a
  // known value.
  const named = unknown.filter(({ call }) => items.get(call.value)?.dequeueEnd === NEVER);
  const namedStarts = new Map(
    named.toReversed().map(({ call, invokedAt }) => [items.get(call.value), invokedAt]),
  );
  const left = byEnqueueEnd.filter(({ dequeueEnd }) => dequeueEnd === NEVER);
  const isLegal = (): boolean => keepsOrder(byEnqueueEnd) && allowsEmpties(byEnqueueEnd, empties);

  // Values leave the queue in FIFO order, so match earlier values with earlier dequeues of unknown outcome.
  let used = 0;
  for (const item of left) item.dequeueStart = namedStarts.get(item) ?? blind[used++]?.invokedAt ?? NEVER;
  const verdict = isLegal();
  if (verdict || blind.length === 0 || named.length === 0) return verdict;
  // A dequeue with an unknown value might have removed one of these values earlier. Assume the earliest such
  // dequeue for all of them: if the history is still illegal, no assignment makes it legal.
  for (const [item, start] of namedStarts) {
    if (item !== undefined) item.dequeueStart = Math.min(start, blind[0]?.invokedAt ?? NEVER);
  }
  return isLegal() ? undefined : false;
}

function keepsOrder(byEnqueueEnd: readonly Item[]): boolean {
  const ahead = byEnqueueEnd.values();
  let next = ahead.next().value;
  let latestDequeueStart = Number.NEGATIVE_INFINITY;
  for (const item of byEnqueueEnd.toSorted((a, b) => a.enqueueStart - b.enqueueStart)) {
    for (; next !== undefined && next.enqueueEnd < item.enqueueStart; next = ahead.next().value) {
      latestDequeueStart = Math.max(latestDequeueStart, next.dequeueStart);
    }
    if (item.dequeueEnd < latestDequeueStart) return false;
  }
  return true;
}

function allowsEmpties(items: readonly Item[], empties: readonly QueueOperation[]): boolean {
  const occupied = new Zones(
    items.map(({ enqueueEnd, dequeueStart }) => ({ from: enqueueEnd, to: dequeueStart })),
  );
  return !empties.some(({ invokedAt, completedAt = NEVER }) => occupied.contains(invokedAt, completedAt));
}
