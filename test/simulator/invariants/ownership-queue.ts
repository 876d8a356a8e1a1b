import {
  type Change,
  type Entry,
  isSequential,
  type OwnerRule,
} from "../../../server/src/state-machine/index.ts";
import { violated } from "./violation.ts";

/** A period of ownership in the log, from the change that began it to the one that ended it. */
export interface Owner {
  readonly token: number;
  readonly sinceMs: number;
  /** When the ownership ended; undefined while it is held. */
  untilMs: number | undefined;
}

/**
 * The queue of one lock or election, in log order. It consists of the key's direct children that were created
 * by sequential puts or etcd clients, and the oldest is the owner. Manually created keys and deeper
 * descendants are ignored.
 */
class OwnershipQueue {
  readonly #key: string;
  // All keys below the lock, sorted. Fences in older command formats treat the first one as the owner, even
  // if it is not a queue entry.
  readonly #below: Entry[];
  readonly #owners: Owner[] = [];

  constructor(key: string, live: ReadonlyMap<string, Entry>, trueMs: number) {
    this.#key = key;
    const below = [...live.values()].filter((entry) => entry.key.startsWith(`${key}/`));
    this.#below = below.sort((left, right) => (left.key < right.key ? -1 : 1));
    this.settle(trueMs);
  }

  /** The fencing tokens that are currently valid under the given rule for determining the owner. */
  tokens(rule: OwnerRule): readonly number[] {
    const queued = this.#below.filter((entry) => isSequential(this.#key, entry));
    const owners = {
      firstContender: this.#contenders().slice(0, 1),
      firstQueued: queued.slice(0, 1),
      anyQueued: queued,
      firstBelow: this.#below.slice(0, 1),
    };
    return owners[rule].map(({ createRevision }) => createRevision);
  }

  get ownerLease(): number | undefined {
    const first = this.#contenders()[0];
    return first && Number(first.lease);
  }

  /** The queue entries of native and etcd clients, oldest first. */
  #contenders(): Entry[] {
    const isEtcd = ({ key, lease }: Entry) => lease !== 0 && key === `${this.#key}/${lease.toString(16)}`;
    return this.#below
      .filter((entry) => isSequential(this.#key, entry) || isEtcd(entry))
      .sort((left, right) => left.createRevision - right.createRevision);
  }

  owner(token: number): Owner | undefined {
    return this.#owners.find((owner) => owner.token === token);
  }

  change({ key, entry }: Change): void {
    let at = 0;
    while (at < this.#below.length && (this.#below[at]?.key ?? "") < key) at += 1;
    const present = this.#below[at]?.key === key;
    if (entry === undefined) this.#below.splice(at, present ? 1 : 0);
    else this.#below.splice(at, present ? 1 : 0, entry);
  }

  /**
   * Updates the owner after all changes of a revision. MUTEX requires a new owner's token to exceed all
   * earlier ones.
   */
  settle(trueMs: number): void {
    const [token] = this.tokens("firstContender");
    const last = this.#owners.at(-1);
    if (last !== undefined && last.untilMs === undefined) {
      if (last.token === token) return;
      last.untilMs = trueMs;
    }
    if (token === undefined) return;
    if (last !== undefined && token <= last.token) {
      violated("MUTEX", `${this.#key} goes to token ${token} after token ${last.token}`, {
        key: this.#key,
        tokens: [last.token, token],
      });
    }
    this.#owners.push({ token, sinceMs: trueMs, untilMs: undefined });
  }
}

/** The owners of each tracked lock over time, in log order. */
export class OwnershipQueues {
  readonly #live: ReadonlyMap<string, Entry>;
  readonly #queues = new Map<string, OwnershipQueue>();

  /** `live` holds the existing keys, which initialize a queue that is first tracked mid-run. */
  constructor(live: ReadonlyMap<string, Entry>) {
    this.#live = live;
  }

  /** Starts tracking a key. */
  follow(key: string, trueMs: number): void {
    if (!this.#queues.has(key)) this.#queues.set(key, new OwnershipQueue(key, this.#live, trueMs));
  }

  /**
   * The fencing tokens that are currently valid for a tracked lock, under the given rule for determining the
   * owner.
   */
  tokensOf(key: string, rule: OwnerRule): readonly number[] {
    return this.#queues.get(key)?.tokens(rule) ?? [];
  }

  /** Returns the session that owns a tracked key, or undefined if it has no owner. */
  sessionOf(key: string): number | undefined {
    return this.#queues.get(key)?.ownerLease;
  }

  /** Returns the ownership period that has the given fencing token. */
  owner(key: string, token: number): Owner | undefined {
    return this.#queues.get(key)?.owner(token);
  }

  /** Processes the changes of one revision. */
  changed(changes: readonly Change[], trueMs: number): void {
    if (this.#queues.size === 0) return;
    const touched = new Set<OwnershipQueue>();
    for (const change of changes) {
      const { key } = change;
      for (let slash = key.indexOf("/", 1); slash !== -1; slash = key.indexOf("/", slash + 1)) {
        const queue = this.#queues.get(key.slice(0, slash));
        if (queue === undefined) continue;
        queue.change(change);
        touched.add(queue);
      }
    }
    for (const queue of touched) queue.settle(trueMs);
  }
}
