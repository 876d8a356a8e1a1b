import type { Node } from "../../node/node.ts";
import type { Watch } from "../../node/watches/watch.ts";
import {
  type Key,
  type LockMode,
  lockKeyOf,
  OrderedKeys,
  obstruction,
  parentOf,
} from "../../state-machine/index.ts";
import { type Problem, RequestError } from "../errors.ts";

/** A client that waits for its entry to hold a lock. At most one of its functions is called, once. */
export interface LockWaiter {
  acquired(revision: number): void;
  failed(problem: Problem): void;
}

/** The entries of one queue that wait at this node in the same mode, and so acquire the lock in their order. */
interface Group {
  readonly name: string;
  readonly queue: Key;
  readonly mode: LockMode;
  readonly entries: OrderedKeys;
  readonly waiters: Map<Key, Set<LockWaiter>>;
  readonly watch: Watch;
}

/** Makes a client start its watch again, and with it the wait. */
const interrupted = new RequestError(
  "OVERLOADED",
  "this node has lost track of the lock: watch the entry again",
);

/**
 * Notifies the next holders of locks. A change below a lock's key costs one lookup for each entry that it
 * admits, and one more, however many wait. Each waiter has a watch, so their number needs no limit of its own.
 */
export class LockWaiters {
  readonly #node: Pick<Node, "machine" | "watches">;
  readonly #groups = new Map<string, Group>();

  constructor(node: Pick<Node, "machine" | "watches">) {
    this.#node = node;
  }

  /**
   * Tells `waiter` when `entry` holds its lock. Returns a function that unsubscribes. Must not be called while a
   * log entry is partly applied.
   */
  add(entry: Key, mode: LockMode, waiter: LockWaiter): () => void {
    const queue = parentOf(entry);
    const name = `${mode.kind} ${mode.permits} ${queue}`;
    const group = this.#groups.get(name) ?? this.#open(name, queue, mode);
    const waiters = group.waiters.get(entry) ?? new Set();
    group.waiters.set(entry, waiters.add(waiter));
    group.entries.add(entry);
    this.#check(group);
    return () => {
      if (waiters.delete(waiter) && waiters.size === 0) this.#take(group, entry);
    };
  }

  #open(name: string, queue: Key, mode: LockMode): Group {
    const { watches, machine } = this.#node;
    // Only a delete can admit a waiter.
    const changes = { previous: false, puts: false, deletes: true, progress: false };
    const spec = { kind: "path", key: lockKeyOf(queue, mode), recursive: true, ...changes } as const;
    const watch = watches.add(spec, machine.revision + 1, {
      blocked: false,
      // This watch need not end on leader loss: the contenders' watches do, and it is removed with the last
      // of them.
      outlivesLeader: true,
      events: () => this.#check(group),
      progress: () => undefined,
      end: () => {
        for (const entry of [...group.waiters.keys()]) {
          for (const waiter of this.#take(group, entry)) waiter.failed(interrupted);
        }
      },
    });
    const group = { name, queue, mode, entries: new OrderedKeys(), waiters: new Map(), watch };
    this.#groups.set(name, group);
    return group;
  }

  #check(group: Group): void {
    const { machine } = this.#node;
    const { queue, mode, entries } = group;
    for (let entry = entries.ceiling(""); entry !== undefined; entry = entries.ceiling("")) {
      const standing = machine.standingOf(queue, mode, Number(entry.slice(queue.length + 1)));
      if (standing === "waits") return;
      // If the entry is gone, the waiter's own watch reports that.
      for (const waiter of this.#take(group, entry)) {
        if (standing === "holds") waiter.acquired(machine.revision);
        else if (standing === "obstructed") waiter.failed(obstruction(queue));
      }
    }
  }

  /** Removes an entry, and returns its waiters. */
  #take(group: Group, entry: Key): LockWaiter[] {
    const waiters = group.waiters.get(entry);
    if (waiters === undefined) return [];
    const taken = [...waiters];
    waiters.clear();
    group.waiters.delete(entry);
    group.entries.delete(entry);
    if (group.waiters.size === 0) {
      this.#groups.delete(group.name);
      this.#node.watches.remove(group.watch);
    }
    return taken;
  }
}
