import { status } from "@grpc/grpc-js";
import { cancelled, outcomeOf, RequestError } from "../../../operations/errors.ts";
import { unlimited } from "../../../operations/limits/limiters.ts";
import type { Operations } from "../../../operations/operations.ts";
import { type Client, RequestClient } from "../../../operations/origin.ts";
import {
  type Compare,
  type DoneResult,
  type GrantResult,
  type Key,
  type LeaseId,
  leaseIdHex,
  type Put,
  subtreeStart,
  type Value,
} from "../../../state-machine/index.ts";
import { EtcdError } from "../errors.ts";
import { originOf } from "../limits.ts";
import { createdAt, deleteOf, type OwnerQueue, putOf } from "./owner-queue.ts";

/** TTL of the lease granted to a call that specifies none, as in etcd. Only the client can renew it. */
const DEFAULT_LEASE_TTL_MS = 60_000;

/**
 * Retry limit and delay for removing a failed call's queue entry. Together they outlast a leader election.
 */
const CLEANUP_ATTEMPTS_MAX = 20;
const CLEANUP_PAUSE_MS = 500;

/** Mean delay before a waiter retries a request that was rejected because of overload. */
const OVERLOAD_PAUSE_MS = 250;

/** A `Lock` or `Campaign` call. */
export interface AcquireRequest {
  readonly name: Key;
  /** 0 for a new lease. */
  readonly lease: LeaseId;
  /** The campaign value. If undefined, an existing entry keeps its value. */
  readonly value: Value | undefined;
  readonly client: Client;
}

/** The entry that owns a lock or election. */
export interface Acquired {
  readonly key: Key;
  readonly lease: LeaseId;
  /** The fencing token. */
  readonly createRevision: number;
  /** A revision at which the entry was the owner. */
  readonly revision: number;
}

/** Queues for a lock or election, and resolves once the caller owns it. */
export async function acquire(
  operations: Operations,
  queue: OwnerQueue,
  request: AcquireRequest,
): Promise<Acquired> {
  if (request.lease !== 0) return await new Acquisition(queue, request).run();
  const grant = {
    kind: "grant",
    ttlMs: DEFAULT_LEASE_TTL_MS,
    lease: 0,
    session: false,
    isShared: true,
  } as const;
  const { client } = request;
  const { lease } = await retryOnOverload(client, () =>
    outcomeOf<GrantResult>((done) => operations.change(originOf(client), grant, done)),
  );
  try {
    return await new Acquisition(queue, { ...request, lease }).run();
  } catch (thrown) {
    // The client never learns this lease, so it cannot revoke it.
    await cleanUp(client, (cleaner) =>
      outcomeOf<DoneResult>((done) => operations.change(originOf(cleaner), { kind: "revoke", lease }, done)),
    );
    throw thrown;
  }
}

/**
 * One call's wait in a queue. All calls with one lease share one entry, and a retry may overlap the call that
 * it replaces, on any node and in any order.
 *
 * Invariant: a call that fails never deletes an entry that was granted to another call. Three rules ensure
 * this:
 * 1. Every call writes the entry when it enters the queue. The revision of that write is its claim.
 * 2. A call deletes the entry only while its claim is the last write, and only if the entry was not the owner
 *    before that write.
 * 3. A call is granted only when its claim is the last write, so it writes again if it has to.
 *
 * Invariant: a call creates the entry at most once. Its client may have given up and called `Unlock` long
 * before this node notices that the connection is dead.
 */
class Acquisition {
  readonly #queue: OwnerQueue;
  readonly #request: AcquireRequest;
  readonly #key: Key;
  /** The put that creates the entry, and the put that rewrites an existing entry. */
  readonly #create: Put;
  readonly #rewrite: Put;
  /** The revision of this call's last write; 0 before the first. */
  #lastWriteRevision = 0;
  /** Whether the entry is known not to have held the lock before this call's last write. */
  #wasWaiting = false;

  constructor(queue: OwnerQueue, request: AcquireRequest) {
    const { name, lease, value } = request;
    this.#queue = queue;
    this.#request = request;
    this.#key = `${subtreeStart(name)}${leaseIdHex(lease)}`;
    this.#create = putOf(this.#key, value ?? "", lease);
    this.#rewrite = { ...this.#create, ignoreValue: value === undefined };
  }

  async run(): Promise<Acquired> {
    const { client } = this.#request;
    await this.#enter();
    try {
      const acquired = await this.#waitUntilFirst();
      if (client.isGone) throw cancelled();
      return acquired;
    } catch (thrown) {
      // Leave the queue, or the lease would later own the lock without its client knowing.
      await cleanUp(client, (cleaner) => this.#leave(cleaner));
      throw thrown;
    }
  }

  async #enter(): Promise<void> {
    const { client } = this.#request;
    if (client.isGone) throw cancelled();
    const isNew = createdAt(this.#key, 0);
    const { succeeded, revision } = await retryOnOverload(client, () =>
      this.#queue.transact(client, [isNew], [this.#create], [this.#rewrite]),
    );
    this.#lastWriteRevision = revision;
    this.#wasWaiting = succeeded;
  }

  async #waitUntilFirst(): Promise<Acquired> {
    const { lease, client } = this.#request;
    for (;;) {
      const { own, predecessor, revision } = await retryOnOverload(client, () => this.#position(client));
      if (own === undefined || own.createRevision > this.#lastWriteRevision) throw await this.#lossOfEntry();
      if (predecessor !== undefined) {
        await this.#queue.deleted(predecessor.key, revision, client);
      } else if (own.modRevision === this.#lastWriteRevision || (await this.#reclaim(own.createRevision))) {
        const { key, createRevision } = own;
        return { key, lease, createRevision, revision: Math.max(revision, this.#lastWriteRevision) };
      }
    }
  }

  /** Returns the error to report when this call's queue entry has been deleted. */
  async #lossOfEntry(): Promise<Error> {
    const { lease, client } = this.#request;
    if (client.isGone) return cancelled();
    return (await retryOnOverload(client, () => this.#queue.hasLease(lease, client)))
      ? new EtcdError(status.UNAVAILABLE, "etcdserver: the entry was deleted while the call waited: retry")
      : new RequestError("SESSION_EXPIRED", "the lease has expired or was revoked");
  }

  /**
   * Rewrites the lock holder's entry, so that another call with the same lease can no longer delete it on
   * failure. Returns false if the entry no longer exists.
   */
  async #reclaim(createRevision: number): Promise<boolean> {
    const { client } = this.#request;
    if (client.isGone) throw cancelled();
    const isSame = createdAt(this.#key, createRevision);
    const { succeeded, revision } = await retryOnOverload(client, () =>
      this.#queue.transact(client, [isSame], [this.#rewrite]),
    );
    if (!succeeded) return false;
    this.#lastWriteRevision = revision;
    this.#wasWaiting = false;
    return true;
  }

  /** Reads the entry and the one directly ahead of it. */
  async #position(client: Client) {
    const { entries, revision } = await this.#queue.read(this.#request.name, client, true);
    const own = entries.find(({ key }) => key === this.#key);
    const predecessor = own && entries.findLast(({ createRevision }) => createRevision < own.createRevision);
    // Entries never move back in the queue, so an entry with a predecessor has never held the lock.
    if (predecessor !== undefined) this.#wasWaiting = true;
    return { own, predecessor, revision };
  }

  async #leave(client: Client): Promise<void> {
    if (!this.#wasWaiting) await this.#position(client);
    if (!this.#wasWaiting) return;
    await this.#queue.transact(
      client,
      [writtenAt(this.#key, this.#lastWriteRevision)],
      [deleteOf(this.#key)],
    );
  }
}

function writtenAt(key: Key, revision: number): Compare {
  return { ...createdAt(key, 0), target: { kind: "modRevision", number: revision } };
}

/**
 * Retries a request that was rejected because of overload (and so was not applied). Failing instead would
 * cost the waiter its place in the queue.
 */
async function retryOnOverload<Result>(client: Client, request: () => Promise<Result>): Promise<Result> {
  for (;;) {
    try {
      return await request();
    } catch (thrown) {
      if (!(thrown instanceof RequestError && thrown.code === "OVERLOADED")) throw thrown;
    }
    await new Promise((resolve) => setTimeout(resolve, OVERLOAD_PAUSE_MS * (0.5 + Math.random())).unref());
    if (client.isGone) throw cancelled();
  }
}

const transient = new Set(["UNAVAILABLE", "NO_QUORUM", "OUTCOME_UNKNOWN", "OVERLOADED"]);

/**
 * Runs the cleanup of a failed call with the user's permissions but outside the user's rate limit. Resolves
 * after the first attempt, and repeats it in the background while the cluster is unavailable.
 */
async function cleanUp(
  { user, address }: Client,
  work: (cleaner: Client) => Promise<unknown>,
  attemptsLeft = CLEANUP_ATTEMPTS_MAX,
): Promise<void> {
  const cleaner = new RequestClient({ user }, address, unlimited);
  try {
    await work(cleaner);
  } catch (thrown) {
    if (attemptsLeft <= 1 || !(thrown instanceof RequestError && transient.has(thrown.code))) return;
    // Keepalives are not shed, so the lease outlives any overload, and its entry would block the lock.
    const left = thrown.code === "OVERLOADED" ? attemptsLeft : attemptsLeft - 1;
    setTimeout(() => void cleanUp(cleaner, work, left), CLEANUP_PAUSE_MS).unref();
  }
}
