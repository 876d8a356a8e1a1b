import type { Entry } from "../../../server/src/state-machine/index.ts";
import type { ClientEvent } from "../observation.ts";
import type { LeaseTimes } from "./lease-times.ts";
import type { OwnershipQueues } from "./ownership-queue.ts";
import type { ReferenceHistory } from "./reference-history.ts";
import { violated } from "./violation.ts";

type EtcdEvent = Extract<ClientEvent, { kind: `etcd${string}` }>;
type Granted = Extract<EtcdEvent, { kind: "etcdGranted" }>;

/**
 * Checks mutual exclusion (MUTEX) for etcd API clients. A client that is granted a lock or leadership must
 * have owned it at some point during its call, according to the queue that both APIs share. Its queue entry
 * must remain until it releases the lock, its lease ends or another client deletes the entry. In particular,
 * an earlier cancelled call must not remove the entry. A leader reported by `Leader` or `Observe` must have
 * been the leader at some point after the request was sent.
 *
 * A call can last long after its lock has passed on, so owning the lock "during the call" is not enough. Such
 * a grant is accepted only if it was current when it was decided: its node served a linearizable read while
 * the entry was the owner.
 */
export class EtcdHolders {
  readonly #history: ReferenceHistory;
  readonly #queues: OwnershipQueues;
  readonly #leases: Pick<LeaseTimes, "alive">;
  /** For each lock key, its entry at the time of the latest grant. */
  readonly #held = new Map<string, Entry>();
  /** Keys that some client asked to delete. Such a request may take effect at any later time. */
  readonly #broken = new Set<string>();
  /** For each node, when the states of its linearizable reads were first applied on any node. */
  readonly #readStatesMs = new Map<number, Set<number>>();
  #granted = 0;

  constructor(history: ReferenceHistory, queues: OwnershipQueues, leases: Pick<LeaseTimes, "alive">) {
    this.#history = history;
    this.#queues = queues;
    this.#leases = leases;
  }

  /** Number of locks and leaderships granted. */
  get granted(): number {
    return this.#granted;
  }

  /** Records a request to delete a key, other than a client's release of its own lock. */
  deleteRequested(key: string): void {
    this.#broken.add(key);
  }

  /** Records that a node served a linearizable read, from a state that was first applied at `stateMs`. */
  readServed(nodeId: number, stateMs: number): void {
    this.#readStatesMs.set(nodeId, (this.#readStatesMs.get(nodeId) ?? new Set<number>()).add(stateMs));
  }

  event(event: EtcdEvent): void {
    switch (event.kind) {
      case "etcdContending":
        this.#queues.follow(event.path, event.trueMs);
        return;
      case "etcdGranted":
        this.#grant(event);
        return;
      case "etcdReleasing":
        this.#checkKept(event.client, event.key);
        return;
      case "etcdLeaderSeen":
        if (this.#ownedSince(event.path, event.token, event.sentMs)) return;
        violated("MUTEX", `${event.path}: ${event.client} saw leader ${event.token}, which did not lead`, {
          ...event,
        });
    }
  }

  #grant(granted: Granted): void {
    const { client, path, key, token, sentMs } = granted;
    const owned = this.#history
      .versions(key)
      .flatMap((change) => change.entry ?? [])
      .filter(({ createRevision }) => token === undefined || createRevision === token)
      .filter(({ createRevision }) => this.#ownedSince(path, createRevision, sentMs));
    const entry = owned.at(-1);
    if (entry === undefined) {
      violated("MUTEX", `${path}: ${client} was granted it with ${key}, which did not own it`, {
        ...granted,
        owners: this.#queues.tokensOf(path, "firstContender"),
      });
    }
    if (!owned.some(({ createRevision }) => this.#wasCurrent(granted, createRevision)))
      violated("MUTEX", `${path}: ${client} was granted it with ${key}, after it had passed on`, {
        ...granted,
      });
    this.#granted += 1;
    this.#held.set(key, entry);
    this.#checkKept(client, key);
  }

  #wasCurrent({ path, nodeId }: Granted, token: number): boolean {
    const { sinceMs = 0, untilMs } = this.#queues.owner(path, token) ?? {};
    if (nodeId === undefined || untilMs === undefined) return true;
    return [...(this.#readStatesMs.get(nodeId) ?? [])].some((ms) => sinceMs <= ms && ms <= untilMs);
  }

  #ownedSince(path: string, token: number, sinceMs: number): boolean {
    const owner = this.#queues.owner(path, token);
    return owner !== undefined && (owner.untilMs ?? sinceMs) >= sinceMs;
  }

  #checkKept(client: string, key: string): void {
    const held = this.#held.get(key);
    if (held === undefined || this.#broken.has(key) || !this.#leases.alive(Number(held.lease))) return;
    if (this.#history.live.get(key)?.createRevision === held.createRevision) return;
    violated("MUTEX", `${client} lost its entry ${key}, which nobody released and whose lease exists`, {
      client,
      key,
      token: held.createRevision,
    });
  }
}
