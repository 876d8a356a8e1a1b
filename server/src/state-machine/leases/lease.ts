import type { ClientInfo, Grant, ImportedLease } from "../command.ts";
import { Digest, LEASE_TAG, RESULT_TAG, type StateHash } from "../hash.ts";
import { invariant } from "../invariant.ts";
import type { Key } from "../keys/key.ts";
import { OrderedKeys } from "../keys/ordered-keys.ts";
import { FIRST_LEASE_ID_MIN, LEASE_ID_MAX, type LeaseBounds } from "../limits.ts";
import { reject } from "../results/rejection.ts";
import type { ErrorResult, Result } from "../results/result.ts";
import { feedResult } from "../results/result-digest.ts";
import type { LeaseImage } from "../state-image.ts";
import type { StepBudget } from "../step-budget.ts";
import { IdIndex } from "./id-index.ts";
import { IdTable } from "./id-table.ts";
import { LeaseAliases } from "./lease-aliases.ts";
import type { LeaseId } from "./lease-id.ts";
import { OwnerShares } from "./owner-shares.ts";
import { type KeptResult, Session } from "./session.ts";
import type { SharedEntries } from "./shared-entries.ts";
import { type Queued, TimerQueue } from "./timer-queue.ts";

/** A lease as the rest of the server sees it. */
export interface LeaseInfo {
  readonly id: LeaseId;
  readonly ttlMs: number;
  /**
   * The checkpointed remaining time in milliseconds, which a new leader uses instead of the full TTL; 0 for
   * none.
   */
  readonly remainingMs: number;
  /**
   * Only for the lease of a put with a TTL, which ends with its keys: the cluster's elapsed time at which it
   * expires. It takes the place of `remainingMs`.
   */
  readonly deadlineMs: number | undefined;
  /** Whether it is a session. */
  readonly isSession: boolean;
  /** Name of the user who was granted it; "" for a call without credentials. */
  readonly owner: string;
  /** For a session: the hash of its secret; "" if it has none. */
  readonly secretHash: string;
  /** Whether permissions on its keys decide who may use it, instead of its owner. */
  readonly isShared: true | undefined;
  /** For a session: the process that opened it, if it sent a description. */
  readonly client: ClientInfo | undefined;
  /** For a session: what it retains for retries. */
  readonly session: Pick<Session, "lowestPending" | "highestExecuted" | "resultBytes"> | undefined;
  readonly keyCount: number;
  /**
   * Iterates over the attached keys in order, starting at `from`. Attaching or detaching a key invalidates
   * the iterator.
   */
  keys(from?: Key): Iterable<Key>;
}

/** The fields of a lease that do not depend on its keys. */
export type KeylessLease = Omit<LeaseInfo, "keyCount" | "keys">;

/** The leases that end with their keys, by their deadlines in the cluster's elapsed time. */
export interface LeasesByDeadline {
  readonly size: number;
  readonly first: Pick<LeaseInfo, "deadlineMs"> | undefined;
  /** See {@link TimerQueue.due}. */
  due(elapsedMs: number): Iterable<Pick<LeaseInfo, "id" | "keyCount">>;
}

/** A lease. The leader tracks its time, and proposes the expiry. */
export class Lease implements LeaseInfo, Queued {
  readonly id: LeaseId;
  readonly ttlMs: number;
  /** Index of the log entry that granted it. */
  readonly grantedIndex: number;
  /** Present if the lease is a session. */
  readonly session: Session | undefined;
  readonly owner: string;
  readonly secretHash: string;
  readonly isShared: true | undefined;
  readonly client: ClientInfo | undefined;
  remainingMs = 0;
  /** The deadline of a lease that ends with its keys; otherwise 0. */
  dueMs: number;
  at = -1;
  /** Created with the first key: most sessions have none. */
  attached: OrderedKeys | undefined = undefined;
  /** Whether it changed since the last delta. */
  dirty = false;
  /** Whether the storage has it, or gets it with a delta that was already taken. */
  isStored = false;
  /** The lease's contribution to the state hash, excluding retained session results. */
  hashA = 0;
  hashB = 0;

  constructor(
    {
      id,
      ttlMs,
      grantedIndex,
      deadlineMs,
      owner,
      secretHash,
      isShared,
      client,
    }: Omit<LeaseImage, "remainingMs" | "session">,
    session: Session | undefined,
  ) {
    this.dueMs = deadlineMs ?? 0;
    this.owner = owner;
    this.secretHash = secretHash;
    this.isShared = isShared;
    this.client = client;
    this.id = id;
    this.ttlMs = ttlMs;
    this.grantedIndex = grantedIndex;
    this.session = session;
  }

  get deadlineMs(): number | undefined {
    return this.dueMs || undefined;
  }

  get isSession(): boolean {
    return this.session !== undefined;
  }

  get keyCount(): number {
    return this.attached?.size ?? 0;
  }

  keys(from: Key = ""): Iterable<Key> {
    return this.attached?.from(from) ?? [];
  }
}

/**
 * All leases, including sessions, and their changes since the last delta.
 *
 * Invariant: generated IDs do not collide with small IDs that clients choose, or with another cluster's IDs.
 * Each cluster counts up from a random start among almost 2^52 IDs, so two clusters with n leases each share
 * an ID with a probability of about n / 2^51. Grants in older formats carry no random start, and count up
 * from 1.
 *
 * Invariant: between commands, the lease of a put with a TTL has a key, unless it is being restored. Those
 * leases are therefore bounded by the limits on keys, and do not count towards the limits on leases.
 */
export class LeaseTable {
  readonly #leases = new IdTable<Lease>();
  // Invariant: each lease is also in exactly one of these two.
  readonly #withoutDeadline = new IdTable<Lease>();
  readonly #byDeadline = new TimerQueue<Lease>();
  readonly aliases = new LeaseAliases((id) => this.#leases.get(id) !== undefined);
  readonly #ids = new IdIndex();
  readonly #hash: StateHash;
  readonly #bounds: LeaseBounds;
  readonly #digest = new Digest();
  #nextId = 1;
  #sessionCount = 0;
  /** The leases that end with their keys, and have lost their last one in the current command. */
  readonly #emptied: Lease[] = [];
  #dirty: Lease[] = [];
  #removed: LeaseId[] = [];
  // Invariant: the sum of the sessions' resultBytes.
  #resultBytes = 0;
  /** Bytes of the results that were added since the last delta. */
  deltaBytes = 0;
  readonly #shares = new OwnerShares();

  constructor(hash: StateHash, bounds: LeaseBounds) {
    this.#hash = hash;
    this.#bounds = bounds;
  }

  /** Where the search for the next generated id begins. */
  get nextId(): number {
    return this.#nextId;
  }

  /** Whether the generated ids have a random start. */
  get hasRandomIds(): boolean {
    return this.#nextId >= FIRST_LEASE_ID_MIN;
  }

  /** Generates ids from a new random start, for a new history. */
  renewIds(firstId: number): void {
    this.#nextId = firstId;
  }

  get size(): number {
    return this.#leases.size;
  }

  get sessionCount(): number {
    return this.#sessionCount;
  }

  /** The leases that end with their keys. */
  get byDeadline(): LeasesByDeadline {
    return this.#byDeadline;
  }

  get(id: LeaseId): Lease | undefined {
    return this.#leases.get(id);
  }

  /** Iterates over the other leases in no particular order. See {@link IdTable.values}. */
  withoutDeadline(): Iterable<Lease> {
    return this.#withoutDeadline.values();
  }

  /** Returns up to `max` leases after `id`, in ID order. Negative IDs sort last. */
  after(id: LeaseId, max: number): Lease[] {
    const found: Lease[] = [];
    for (const next of this.#ids.after(id)) {
      if (found.length === max) break;
      const lease = this.#leases.get(next);
      invariant(lease !== undefined, () => `lease ${next} is missing`);
      found.push(lease);
    }
    return found;
  }

  get resultBytes(): number {
    return this.#resultBytes;
  }

  /** Whether the results of all sessions have reached their byte limit. */
  get isFull(): boolean {
    return this.#resultBytes >= this.#bounds.resultBytesMax;
  }

  /** Whether this user has half of a cluster-wide limit or more. The other half is reserved for others. */
  hasUsedHalfOfLimit(owner: string, limit: "leases" | "results"): boolean {
    const { leases, resultBytes } = this.#shares.usageOf(owner);
    const { countMax, resultBytesMax } = this.#bounds;
    return limit === "leases" ? leases >= countMax / 2 : resultBytes >= resultBytesMax / 2;
  }

  /**
   * Creates a lease. Fails with INVALID_ARGUMENT for a bad TTL or ID, LEASE_EXISTS if the ID is in use, and
   * LEASES_EXCEEDED at the lease limit.
   */
  grant(command: Grant, index: number, user = "", elapsedMs = 0): Lease | ErrorResult {
    const { ttlMs, lease: wished, session, restored } = command;
    const owner = restored?.owner ?? user;
    if (!Number.isSafeInteger(ttlMs) || ttlMs < 1)
      return reject("INVALID_ARGUMENT", "the TTL must be at least 1 ms");
    const idMax = restored === undefined ? LEASE_ID_MAX : Number.MAX_SAFE_INTEGER - 1;
    const isInRange =
      typeof wished === "number" && wished >= (restored === undefined ? 0 : 1) && wished <= idMax;
    if (!isInRange && command.allowsAnyId !== true) {
      return reject("INVALID_ARGUMENT", `a lease id must be between 1 and ${idMax}`);
    }
    if (session && wished !== 0) {
      // If session ids could be chosen, the id of an expired session could be used again, and old retries of
      // its client would be applied as new mutations.
      return reject("INVALID_ARGUMENT", "the id of a session cannot be chosen");
    }
    const id = wished === 0 ? this.#generatedId(command.firstId) : wished;
    if (this.#leases.get(id) !== undefined) return reject("LEASE_EXISTS", `lease ${id} already exists`);
    const { countMax } = this.#bounds;
    if (restored?.endsWithKeys !== true && this.#withoutDeadline.size >= countMax) {
      return reject(
        "LEASES_EXCEEDED",
        `the cluster has reached its limit of ${countMax} leases and sessions: revoke unused ones, or wait until some expire`,
      );
    }
    const { secretHash = "", client } = command;
    // A restored lease without an owner is shared: as in etcd, permissions on its keys decide who may use it.
    const isShared = restored?.owner === "" || command.isShared;
    const granted = { id, ttlMs, grantedIndex: index, owner, secretHash, isShared, client };
    const lease = new Lease(granted, session ? new Session() : undefined);
    if (restored?.endsWithKeys) lease.dueMs = elapsedMs + Math.min(restored.remainingMs || ttlMs, ttlMs);
    else if (restored !== undefined)
      lease.remainingMs = restored.remainingMs < ttlMs ? restored.remainingMs : 0;
    else if (isInRange && typeof id === "number") this.#nextId = Math.max(this.#nextId, id + 1);
    this.#add(lease);
    this.#addHash(lease);
    this.#touch(lease);
    return lease;
  }

  /** Creates the lease of a put with a TTL, and returns its ID. The caller must attach the key. */
  grantToPut(ttlMs: number, index: number, owner: string, elapsedMs: number): number {
    const id = this.#generatedId(undefined);
    this.#nextId = id + 1;
    const deadlineMs = elapsedMs + ttlMs;
    const lease = new Lease({ id, ttlMs, grantedIndex: index, deadlineMs, owner, secretHash: "" }, undefined);
    this.#add(lease);
    this.#addHash(lease);
    this.#touch(lease);
    return id;
  }

  /** Returns a lease that ends with its keys and has lost them all. The caller must remove it. */
  takeEmptied(): Lease | undefined {
    for (;;) {
      const lease = this.#emptied.pop();
      if (lease === undefined || (lease.keyCount === 0 && this.#leases.get(lease.id) === lease)) return lease;
    }
  }

  /** Returns an error unless all of these leases can be imported. */
  checkImport(leases: readonly ImportedLease[]): ErrorResult | undefined {
    let added = 0;
    for (const { id, ttlMs } of leases) {
      if (id === 0 || ttlMs < 1) return reject("INVALID_ARGUMENT", "an imported lease needs an id and a TTL");
      const existing = this.#leases.get(id);
      if (existing?.isSession === true)
        return reject("LEASE_EXISTS", `lease ID ${id} is in use by a session`);
      if (existing === undefined) added += 1;
    }
    const { countMax } = this.#bounds;
    if (this.#withoutDeadline.size + added <= countMax) return undefined;
    return reject("LEASES_EXCEEDED", `the cluster can have at most ${countMax} leases and sessions`);
  }

  /**
   * Grants a validated imported lease, without an owner. It replaces any lease with the same ID and inherits
   * its keys. It counts as granted at `index`, so a pending expiry or checkpoint of the old lease has no
   * effect.
   */
  import({ id, ttlMs, remainingMs }: ImportedLease, index: number): void {
    const replaced = this.#leases.get(id);
    if (replaced !== undefined) this.remove(replaced);
    const restored = { remainingMs, owner: "" };
    const lease = this.grant(
      { kind: "grant", ttlMs, lease: id, session: false, restored, allowsAnyId: true },
      index,
    );
    invariant(!("kind" in lease), `lease ${id} cannot be imported`);
    lease.attached = replaced?.attached;
  }

  /** Removes a lease. Its keys must be deleted within the same command. */
  remove(lease: Lease): void {
    this.#leases.delete(lease.id);
    this.aliases.delete(lease.id);
    this.#ids.delete(lease.id);
    if (lease.isSession) this.#sessionCount -= 1;
    this.#hash.remove(lease.hashA, lease.hashB);
    const resultBytes = lease.session?.resultBytes ?? 0;
    this.#resultBytes -= resultBytes;
    if (lease.deadlineMs === undefined) this.#shares.add(lease.owner, -1, -resultBytes);
    this.#withoutDeadline.delete(lease.id);
    this.#byDeadline.remove(lease);
    if (lease.session !== undefined) {
      for (const kept of lease.session.results.values()) this.#removeResult(kept);
    }
    lease.dirty = false;
    if (lease.isStored) this.#removed.push(lease.id);
  }

  /** Moves a key from lease `from` to lease `to`. 0 means no lease. */
  move(key: Key, from: LeaseId, to: LeaseId): void {
    if (from === to) return;
    const left = from === 0 ? undefined : this.#leases.get(from);
    left?.attached?.delete(key);
    if (left?.deadlineMs !== undefined && left.keyCount === 0) this.#emptied.push(left);
    if (to !== 0) this.attach(key, to);
  }

  /** Attaches a key to an existing lease. */
  attach(key: Key, id: LeaseId): void {
    const lease = this.#leases.get(id);
    invariant(lease !== undefined, () => `lease ${id} of a key does not exist`);
    lease.attached ??= new OrderedKeys();
    lease.attached.add(key);
  }

  /** Raises a session's lowest pending sequence. */
  acknowledge(lease: Lease, session: Session, lowestPending: number): void {
    if (lowestPending <= session.lowestPending) return;
    const before = session.resultBytes;
    session.acknowledge(lowestPending, this.#removeResult);
    this.#countResults(lease, session.resultBytes - before);
    this.#hash.remove(lease.hashA, lease.hashB);
    this.#addHash(lease);
    this.#touch(lease);
  }

  /** Sets the remaining time that the next leader gives a lease, 0 for its full TTL. */
  checkpoint(lease: Lease, remainingMs: number, elapsedMs: number): void {
    const kept = remainingMs < lease.ttlMs ? remainingMs : 0;
    if (lease.deadlineMs !== undefined) this.#byDeadline.schedule(lease, elapsedMs + (kept || lease.ttlMs));
    else if (kept === lease.remainingMs) return;
    else lease.remainingMs = kept;
    this.#hash.remove(lease.hashA, lease.hashB);
    this.#addHash(lease);
    this.#touch(lease);
  }

  /** Keeps the result of a session's mutation. */
  keep(lease: Lease, session: Session, sequence: number, result: Result): void {
    const before = session.resultBytes;
    this.#addResult(lease, session, sequence, result);
    this.deltaBytes += session.resultBytes - before;
    this.#countResults(lease, session.resultBytes - before);
    this.#touch(lease);
  }

  /** The number of changed and removed leases in the next delta. */
  get deltaSize(): number {
    return this.#dirty.length + this.#removed.length;
  }

  /** Returns the leases that changed and the IDs of those removed since the last call. */
  takeDelta(): { changed: LeaseImage[]; removed: LeaseId[] } {
    const changed: LeaseImage[] = [];
    for (const lease of this.#dirty) {
      // It has been removed since.
      if (!lease.dirty) continue;
      lease.dirty = false;
      lease.isStored = true;
      changed.push(takeDeltaOf(lease));
    }
    const removed = this.#removed;
    this.#dirty = [];
    this.deltaBytes = 0;
    this.#removed = [];
    return { changed, removed };
  }

  /**
   * Incrementally restores the leases of a saved state. Their stored results share entry objects through
   * `entries`. Keys are attached afterwards.
   */
  *restore(
    images: Iterable<LeaseImage>,
    nextId: number,
    budget: StepBudget,
    entries: SharedEntries,
  ): Generator<undefined, void> {
    for (const image of images) {
      if (budget.yieldsBefore(1 + (image.session?.results.length ?? 0))) yield;
      const session = image.session === undefined ? undefined : new Session();
      const lease = new Lease(image, session);
      lease.remainingMs = image.remainingMs;
      lease.isStored = true;
      this.#add(lease);
      if (session !== undefined && image.session !== undefined) {
        for (const [at, result] of image.session.results)
          this.#addResult(lease, session, at, entries.shared(result));
        session.restored(image.session.lowestPending);
        this.#countResults(lease, session.resultBytes);
      }
      this.#addHash(lease);
    }
    this.#nextId = nextId;
  }

  #generatedId(firstId: number | undefined): number {
    let id = this.hasRandomIds ? this.#nextId : (firstId ?? this.#nextId);
    // Skip IDs in use. Only a lease restored from another cluster, or one with a client-chosen ID, can
    // collide.
    while (this.#leases.get(id) !== undefined) id += 1;
    return id;
  }

  #add(lease: Lease): void {
    this.#leases.set(lease.id, lease);
    this.aliases.add(lease.id);
    this.#ids.add(lease.id);
    if (lease.isSession) this.#sessionCount += 1;
    if (lease.deadlineMs === undefined) {
      this.#withoutDeadline.set(lease.id, lease);
      this.#shares.add(lease.owner, 1, 0);
    } else this.#byDeadline.schedule(lease, lease.deadlineMs);
  }

  #countResults(lease: Lease, bytes: number): void {
    this.#resultBytes += bytes;
    this.#shares.add(lease.owner, 0, bytes);
  }

  #touch(lease: Lease): void {
    if (lease.dirty) return;
    lease.dirty = true;
    this.#dirty.push(lease);
  }

  #addHash(lease: Lease): void {
    const digest = this.#digest;
    digest.start(LEASE_TAG);
    digest.leaseId(lease.id);
    digest.number(lease.ttlMs);
    digest.number(lease.grantedIndex);
    digest.number(lease.session === undefined ? 0 : lease.session.lowestPending);
    if (lease.remainingMs > 0) digest.number(lease.remainingMs);
    if (lease.deadlineMs !== undefined) digest.number(-lease.deadlineMs);
    if (lease.owner !== "") digest.text(lease.owner);
    if (lease.secretHash !== "") digest.text(lease.secretHash);
    if (lease.isShared) digest.number(-1);
    if (lease.client !== undefined) {
      digest.text(lease.client.host);
      digest.number(lease.client.pid);
      digest.text(lease.client.application);
    }
    digest.finish();
    lease.hashA = digest.a;
    lease.hashB = digest.b;
    this.#hash.add(digest.a, digest.b);
  }

  readonly #removeResult = ({ hashA, hashB }: KeptResult): void => this.#hash.remove(hashA, hashB);

  #addResult(lease: Lease, session: Session, sequence: number, result: Result): void {
    const digest = this.#digest;
    digest.start(RESULT_TAG);
    digest.leaseId(lease.id);
    digest.number(sequence);
    feedResult(digest, result);
    digest.finish();
    this.#hash.add(digest.a, digest.b);
    session.keep(sequence, result, digest);
  }
}

function takeDeltaOf(lease: Lease): LeaseImage {
  return {
    id: lease.id,
    ttlMs: lease.ttlMs,
    grantedIndex: lease.grantedIndex,
    remainingMs: lease.remainingMs,
    deadlineMs: lease.deadlineMs,
    owner: lease.owner,
    secretHash: lease.secretHash,
    isShared: lease.isShared,
    ...(lease.client && { client: lease.client }),
    session: lease.session?.takeDelta(),
  };
}
