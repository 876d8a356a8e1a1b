import type { Node } from "../../node/node.js";
import type { Watch, WatchSpec } from "../../node/watches/watch.js";
import type { Key } from "../../state-machine/index.js";
import { operationBounds } from "../bounds.js";

/**
 * Called at most once: with a revision at which the entry held its lock, or with 0 if this node cannot
 * decide that, so that the contender must read the queue itself.
 */
export type AcquiredListener = (revision: number) => void;

/** The contenders that wait at this node for one lock, by the keys of their entries. */
interface Waiting {
  readonly listeners: Map<Key, Set<AcquiredListener>>;
  readonly watch: Watch;
}

/** Returns a watch spec that covers a lock's whole queue. */
export function queueSpec(lock: Key): WatchSpec {
  const changes = { previous: false, puts: true, deletes: true, progress: false };
  return { kind: "path", key: lock, recursive: true, ...changes };
}

/**
 * Notifies the next holder of a lock or election. A change of the queue costs one lookup, however many
 * contenders wait.
 *
 * Invariant: a contender is notified only of a revision at which a fence accepts its token. No entry can get
 * ahead of an older one, so the notification is valid even if this node lags behind the leader.
 */
export class LockWaiters {
  readonly #node: Pick<Node, "machine" | "watches">;
  readonly #locks = new Map<Key, Waiting>();

  constructor(node: Pick<Node, "machine" | "watches">) {
    this.#node = node;
  }

  /**
   * Calls `listener` when `entry` acquires the lock. Returns a function that unsubscribes. Must not be called
   * while a log entry is partly applied.
   */
  add(lock: Key, entry: Key, listener: AcquiredListener): () => void {
    const waiting = this.#locks.get(lock) ?? this.#open(lock);
    if (waiting === undefined) {
      listener(0);
      return () => undefined;
    }
    const own = waiting.listeners.get(entry) ?? new Set();
    waiting.listeners.set(entry, own.add(listener));
    this.#check(lock);
    return () => {
      if (own.delete(listener) && own.size === 0) this.#remove(lock, entry);
    };
  }

  #open(lock: Key): Waiting | undefined {
    if (this.#locks.size >= operationBounds.awaitedLocksMax) return undefined;
    const { watches, machine } = this.#node;
    const watch = watches.add(queueSpec(lock), machine.revision + 1, {
      blocked: false,
      // This watch need not end on leader loss: the contenders' watches do, and it is removed with the last
      // of them.
      outlivesLeader: true,
      events: () => this.#check(lock),
      progress: () => undefined,
      end: () => this.#giveUp(lock),
    });
    const waiting = { listeners: new Map(), watch };
    this.#locks.set(lock, waiting);
    return waiting;
  }

  #check(lock: Key): void {
    const { machine } = this.#node;
    const holder = machine.lockHolder(lock);
    // An entry without a lease may be an ordinary sequential key that is never deleted, so let the waiters
    // read the queue themselves.
    if (holder === undefined || holder.lease === 0) this.#giveUp(lock);
    else for (const listener of this.#remove(lock, holder.key)) listener(machine.revision);
  }

  #giveUp(lock: Key): void {
    for (const entry of this.#locks.get(lock)?.listeners.keys() ?? [])
      for (const listener of this.#remove(lock, entry)) listener(0);
  }

  #remove(lock: Key, entry: Key): AcquiredListener[] {
    const waiting = this.#locks.get(lock);
    const own = waiting?.listeners.get(entry);
    if (waiting === undefined || own === undefined) return [];
    const removed = [...own];
    own.clear();
    waiting.listeners.delete(entry);
    if (waiting.listeners.size === 0) {
      this.#locks.delete(lock);
      this.#node.watches.remove(waiting.watch);
    }
    return removed;
  }
}
