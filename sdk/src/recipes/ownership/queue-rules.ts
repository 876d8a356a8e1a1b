import type { QueueKind } from "#common/recipes/lock-queues";

/** A contender's kind of lock, and the kinds that must not be in use on its key; see `mixed-kinds.ts`. */
export interface KindRule {
  /** The key that the application locks. */
  readonly key: string;
  readonly own: readonly QueueKind[];
  /** Each group is read by one listing, which starts at the queue of its first kind. */
  readonly rivals: readonly (readonly [QueueKind, ...QueueKind[]])[];
}

/** The kind of mutexes and elections. etcd clients share their queue. */
export function mutexKind(key: string): KindRule {
  return { key, own: ["exclusive"], rivals: [["held", "read", "turn", "write"]] };
}

/** The rules that decide which entries a contender must wait for, and whether it waits at all. */
export interface QueueRules {
  /** Whether other contenders in the same queue may own the key concurrently. */
  readonly shared: boolean;
  /** Other queues whose earlier entries the contender must also wait for. */
  readonly others: readonly string[];
  /**
   * The key of the read-write lock that this queue belongs to. etcd clients that queue for that key count as
   * writers.
   */
  readonly lock?: string;
  /** If false, fail with {@link Taken} instead of waiting. */
  readonly blocking: boolean;
}

/** Exclusive ownership, granted in FIFO order. */
export const exclusiveRules: QueueRules = { shared: false, others: [], blocking: true };

/** Thrown when another client owns the key and the contender must not wait. */
export class Taken extends Error {
  override readonly name = "Taken";
}
