import type { Auth } from "./auth/auth.ts";
import { isAuthKey } from "./auth/auth-records.ts";
import type { DeleteRange, ImportedChange, KeyRange, Put } from "./command.ts";
import { checkNoEtcdContender } from "./fence.ts";
import type { Entry } from "./keys/entry.ts";
import { type Key, sequentialKey, shownKey, subtreeEnd, subtreeStart } from "./keys/key.ts";
import type { Mvcc } from "./keys/mvcc.ts";
import { valueLength } from "./keys/stored-entry.ts";
import type { Value } from "./keys/value.ts";
import type { ElapsedTime } from "./leases/elapsed-time.ts";
import type { LeaseTable } from "./leases/lease.ts";
import type { LeaseId } from "./leases/lease-id.ts";
import { DEADLINES_LEVEL, LOCKS_LEVEL } from "./limits.ts";
import { checkOneKind, isLockEntry } from "./lock-kinds.ts";
import type { MemberTable } from "./members.ts";
import { updateQueueMarker } from "./queue-markers.ts";
import { keysIn } from "./reads/range-read.ts";
import { reject } from "./results/rejection.ts";
import type { DeleteResult, ErrorResult, PutResult } from "./results/result.ts";
import type { QuotaTable } from "./space/quota.ts";
import type { StepBudget } from "./step-budget.ts";
import type { Steps } from "./steps.ts";

/** The number of keys that a range delete collects per batch. */
const COLLECTED_KEYS = 512;

/** The tables that a change of a key affects. */
interface WrittenTables {
  readonly mvcc: Mvcc;
  readonly leases: LeaseTable;
  readonly quotas: QuotaTable;
  readonly auth: Auth;
  readonly members: MemberTable;
  readonly elapsed: ElapsedTime;
}

/**
 * Writes and deletes keys, keeping leases, quotas and permissions in sync. All key changes go through this
 * class.
 */
export class Writer {
  readonly #mvcc: Mvcc;
  readonly #leases: LeaseTable;
  readonly #quotas: QuotaTable;
  readonly #auth: Auth;
  readonly #members: MemberTable;
  readonly #elapsed: ElapsedTime;
  readonly #grant: (ttlMs: number) => number;

  /** `grant` creates the lease of a put with a TTL, and returns its ID. */
  constructor(
    { mvcc, leases, quotas, auth, members, elapsed }: WrittenTables,
    grant: (ttlMs: number) => number,
  ) {
    this.#grant = grant;
    this.#elapsed = elapsed;
    this.#members = members;
    this.#auth = auth;
    this.#mvcc = mvcc;
    this.#leases = leases;
    this.#quotas = quotas;
  }

  /** Returns an error if the put cannot be applied. */
  checkPut(put: Put): ErrorResult | undefined {
    if (put.ignoreValue || put.ignoreLease) {
      if (put.sequential)
        return reject(
          "INVALID_ARGUMENT",
          "a sequential put creates a new key, so it cannot keep a value or lease",
        );
      if (this.#mvcc.get(put.key) === undefined) {
        return reject(
          "KEY_NOT_FOUND",
          `${shownKey(put.key)} does not exist: there is no value or lease to keep`,
        );
      }
    }
    if (put.lease !== 0 && !put.ignoreLease && this.#leases.get(put.lease) === undefined) {
      return reject("LEASE_NOT_FOUND", `lease ${put.lease} does not exist`);
    }
    if (put.sequential && this.#mvcc.get(sequentialKey(put.key, this.#mvcc.writeRevision)) !== undefined) {
      // A client already created this key with an ordinary put. Overwriting it would leave a create revision
      // (the fencing token) that does not match its name.
      return reject("INVALID_ARGUMENT", "the key that the sequential put would create already exists");
    }
    const otherKind =
      isLockEntry(put) && this.keepsKindsApart ? checkOneKind(this.#mvcc, put.key) : undefined;
    return (
      otherKind ?? (put.unlessEtcdQueued === true ? checkNoEtcdContender(this.#mvcc, put.key) : undefined)
    );
  }

  /** Whether a key has one kind of lock at a time. */
  get keepsKindsApart(): boolean {
    return this.#members.clusterLevel >= LOCKS_LEVEL;
  }

  /** Applies a put that has already been validated. */
  put(put: Put): PutResult {
    const mvcc = this.#mvcc;
    const key = put.sequential ? sequentialKey(put.key, mvcc.writeRevision) : put.key;
    const granted = put.ttlMs === undefined ? undefined : this.#grant(put.ttlMs);
    let { value } = put;
    let lease = granted ?? put.lease;
    if (put.ignoreValue || put.ignoreLease) {
      const kept = mvcc.get(key);
      if (put.ignoreValue) value = kept?.value ?? value;
      if (put.ignoreLease) lease = kept?.lease ?? 0;
    }
    const deadlineMs = lease === 0 ? undefined : this.#leases.get(lease)?.deadlineMs;
    const ttlMs = deadlineMs === undefined ? undefined : Math.max(1, deadlineMs - this.#elapsed.nowMs);
    const isRecorded = ttlMs !== undefined && this.#members.clusterLevel >= DEADLINES_LEVEL;
    const previous = mvcc.put(key, value, lease, ttlMs, isRecorded ? deadlineMs : undefined);
    this.#written(key, value, lease, previous);
    if (previous !== undefined && previous.lease !== lease) this.#keepQueued(key, previous);
    const { revision } = mvcc;
    const returned = put.returnPrevious ? previous : undefined;
    return granted === undefined
      ? { kind: "put", revision, key, previous: returned }
      : { kind: "put", revision, key, previous: returned, lease: granted };
  }

  /** Applies an imported change that has already been validated. */
  import({ key, modRevision, entry }: ImportedChange): void {
    if (entry === undefined) {
      this.deleteKey(key);
      return;
    }
    const { value, createRevision, version, lease } = entry;
    const previous = this.#mvcc.import({ key, value, createRevision, modRevision, version, lease });
    this.#written(key, value, lease, previous);
    this.#keepQueued(key, previous, entry.queued);
  }

  #keepQueued(key: Key, previous: Entry | undefined, isQueued = false): void {
    // Queue markers need feature level 14, and `clusterLevel` is 0 below that. `isQueued` is set only by the
    // import of a queued key, which also needs level 14.
    if (this.#members.clusterLevel > 0 || isQueued) updateQueueMarker(this.#mvcc, key, previous, isQueued);
  }

  #written(key: Key, value: Value, lease: LeaseId, previous: Entry | undefined): void {
    this.#leases.move(key, previous === undefined ? 0 : previous.lease, lease);
    if (isAuthKey(key)) this.#auth.changed();
    if (!this.#quotas.isEmpty) {
      if (previous === undefined) this.#quotas.changed(key, 1, key.length + value.length);
      else this.#quotas.changed(key, 0, value.length - valueLength(previous));
    }
  }

  /** Applies a delete: immediately for a single key, and in steps for a range. */
  delete(command: DeleteRange, budget: StepBudget): DeleteResult | Steps<DeleteResult> {
    const isRange = command.end !== undefined || (command.subtree && this.#hasKeysBelow(command.key));
    if (isRange) return this.#deleteRange(command, budget);
    const deleted = this.deleteKey(command.key);
    const previous = command.returnPrevious && deleted !== undefined ? [deleted] : [];
    const revision = this.#mvcc.revision;
    return { kind: "delete", revision, deleted: deleted === undefined ? 0 : 1, previous };
  }

  #hasKeysBelow(key: Key): boolean {
    return this.#mvcc.live.ceiling(subtreeStart(key))?.startsWith(subtreeStart(key)) === true;
  }

  *#deleteRange(command: DeleteRange, budget: StepBudget): Steps<DeleteResult> {
    const previous: Entry[] = [];
    let deleted = 0;
    for (const range of rangesOf(command)) {
      for (;;) {
        // Collected before they are deleted: an index must not change under its cursor.
        const keys = keysIn(this.#mvcc, range, COLLECTED_KEYS);
        for (const key of keys) {
          if (budget.yieldsBefore(1)) yield;
          const entry = this.deleteKey(key);
          if (entry === undefined) continue;
          deleted += 1;
          if (command.returnPrevious) previous.push(entry);
        }
        if (keys.length < COLLECTED_KEYS) break;
      }
    }
    return { kind: "delete", revision: this.#mvcc.revision, deleted, previous };
  }

  /** Deletes one key and returns its previous entry, or undefined if it did not exist. */
  deleteKey(key: Key): Entry | undefined {
    const previous = this.#mvcc.delete(key);
    if (previous === undefined) return undefined;
    this.#leases.move(key, previous.lease, 0);
    if (this.#mvcc.etcdContenders.mayHaveMarkers) updateQueueMarker(this.#mvcc, key, previous);
    if (isAuthKey(key)) this.#auth.changed();
    if (!this.#quotas.isEmpty) this.#quotas.changed(key, -1, -key.length - valueLength(previous));
    return previous;
  }
}

/** Returns the key ranges that a delete or comparison covers. */
export function rangesOf({
  key,
  end,
  subtree,
}: Pick<DeleteRange, "key" | "end" | "subtree">): readonly KeyRange[] {
  const own = { key, end };
  return subtree ? [own, { key: subtreeStart(key), end: subtreeEnd(key) }] : [own];
}
