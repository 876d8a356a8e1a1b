import { holdersOf, readersOf, waitersOf, writersOf } from "#common/recipes/lock-queues";
import type { LockMode } from "../../kv/lock-put.ts";

/** Identifies a contender's queue entry. The entry's create revision is the fencing token. */
export interface QueueEntry {
  /** The queue: the directory of the entry. */
  readonly key: string;
  readonly path: string;
  readonly token: number;
}

/** How a mutex or an election is contended for. */
export const mutex: LockMode = { kind: "mutex" };

/** Returns the queue that a contender for `key` joins, and then the lock's other queues. */
export function queuesOf(key: string, { kind }: LockMode): [string, ...string[]] {
  switch (kind) {
    case "mutex":
      return [key];
    case "read":
      return [readersOf(key), writersOf(key)];
    case "write":
      return [writersOf(key), readersOf(key)];
    case "semaphore":
      return [waitersOf(key), holdersOf(key)];
  }
}

/** Thrown when another client owns the key and the contender must not wait. */
export class Taken extends Error {
  override readonly name = "Taken";
}

/** Resolves with undefined if an acquisition finds its lock taken. */
export function unlessTaken<Owned>(acquiring: Promise<Owned>): Promise<Owned | undefined> {
  return acquiring.catch((error: unknown) => {
    if (error instanceof Taken) return undefined;
    throw error;
  });
}
