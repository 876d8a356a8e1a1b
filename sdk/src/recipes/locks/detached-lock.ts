import { randomInt } from "node:crypto";
import { revokeIfEmpty } from "#common/recipes/lock-holders";
import { unless } from "#common/recipes/unless";
import { isFinal } from "../../errors/classification.ts";
import { Fenced, InvalidArgument, LeaseNotFound, OutcomeUnknown } from "../../errors/quorate-error.ts";
import type { Entry } from "../../kv/entry.ts";
import type { DeleteOptions, GetOptions, Ownership, PutOptions } from "../../kv/options.ts";
import type { DeleteOutcome, PutOutcome } from "../../kv/outcome.ts";
import { sequentialPath } from "../../kv/sequential-path.ts";
import type { Leases } from "../../lease/leases.ts";
import type { CallOptions } from "../../process/call-options.ts";
import { RestartPause } from "../../process/retry.ts";
import { timeLeft } from "../../process/time-left.ts";
import { Held } from "../ownership/held.ts";
import type { DetachedLockOptions } from "../ownership/options.ts";
import type { Lock } from "./lock.ts";

/**
 * A mutex that belongs to no process. It is plain data: store it or send it as JSON. Any client of the same
 * user can pass it as `fence`, and to `renewLock` and `releaseLock`. It ends when its TTL passes without a
 * renewal.
 */
export interface DetachedLock extends Ownership {
  /** The ID of the lease that the lock's queue entry is attached to. */
  readonly lease: number;
}

/** Identifies a detached lock, as `who` shows it. */
export interface DetachedLockId extends Pick<Ownership, "key" | "token"> {
  /** The lock's lease, if it is known. A release then takes one round trip, and always revokes the lease. */
  readonly lease?: number | undefined;
}

/** The client methods that detached locks use. None of them needs a session. */
interface LeaseClient extends Pick<Leases, "keepLeaseAlive" | "leaseStatus" | "revokeLease"> {
  delete(path: string, options?: DeleteOptions): Promise<DeleteOutcome>;
  get(path: string, options?: GetOptions): Promise<Entry | undefined>;
  put(path: string, value: string | Uint8Array, options?: PutOptions): Promise<PutOutcome>;
}

/** The calls for a new lock's lease. */
interface LeaseCalls {
  /** Grants a lease with this ID, in order with the client's other writes. */
  grant(lease: number, ttlMs: number): Promise<unknown>;
  /** Revokes it without the session, which may have ended for good. */
  revoke(lease: number): Promise<void>;
  /** Aborted once the client is closed. */
  readonly closed: AbortSignal;
}

/**
 * Moves a held lock's entry from the session to a new lease, or else releases the lock and rejects. The entry
 * keeps its place and token. A contender waits on its session, so that one that dies in the queue delays the
 * others by a session's TTL, and not by the lock's.
 */
export async function detachLock(
  client: LeaseClient,
  lock: Lock,
  ttlMs: number,
  { value = "", signal }: DetachedLockOptions,
  leases: LeaseCalls,
): Promise<DetachedLock> {
  const contender = Held.contenderOf(lock);
  // With an ID of the client's choice, the grant and the put share a round trip and a commit.
  const lease = randomLeaseId();
  const granted = leases.grant(lease, ttlMs);
  try {
    // Without the fence, this put would recreate an entry that has been deleted.
    await Promise.all([granted, client.put(lock.path, value, { lease, fence: lock, signal })]);
    // After a loss, the contender is already deleting the entry.
    if (contender.loss !== undefined) throw contender.loss;
    contender.detach();
    return { key: lock.key, token: lock.token, lease };
  } catch (error) {
    // The release stops with the session, and the entry may already belong to the lease, so revoke that too.
    // If the grant was refused, a lease with this ID is somebody else's.
    const revoke = (): Promise<void> => abandon(lease, leases);
    const revoked = granted.then(revoke, (refusal) =>
      refusal instanceof OutcomeUnknown ? revoke() : undefined,
    );
    await Promise.all([contender.finish(), revoked]);
    throw error;
  }
}

/** Returns one of 2^51 IDs, all below those that the servers generate. */
function randomLeaseId(): number {
  return 2 ** 51 + randomInt(2 ** 27) * 2 ** 24 + randomInt(2 ** 24);
}

/** Revokes a lease. Resolves after the first attempt, but keeps trying until the client closes. */
async function abandon(lease: number, leases: LeaseCalls, backoff = new RestartPause()): Promise<void> {
  try {
    await leases.revoke(lease);
  } catch (error) {
    if (error instanceof LeaseNotFound || isFinal(error) || leases.closed.aborted) return;
    backoff.failed(performance.now());
    void backoff.wait(leases.closed).then(() => abandon(lease, leases, backoff));
  }
}

/** Restarts the TTL of a detached lock; see `Quorate.renewLock`. */
export async function renewLock(
  client: LeaseClient,
  { key, token, lease }: DetachedLock,
  options: CallOptions,
): Promise<number> {
  const left = timeLeft(options);
  // The lease outlives an entry that an operator has deleted, so its renewal alone proves nothing.
  const entry = await client.get(sequentialPath(key, token), { ...options, ...left(), keysOnly: true });
  const message = `renewLock ${key}: the lock is no longer held under token ${token}: it expired or was released`;
  if (entry?.createRevision !== token || entry.lease !== lease) throw new Fenced(message);
  try {
    return await client.keepLeaseAlive(lease, { ...options, ...left() });
  } catch (cause) {
    if (!(cause instanceof LeaseNotFound)) throw cause;
    throw new Fenced(`${message}, or it belongs to another user`, { cause });
  }
}

/** Releases a detached lock; see `Quorate.releaseLock`. */
export async function releaseLock(
  client: LeaseClient,
  { key, token, lease }: DetachedLockId,
  options: CallOptions,
): Promise<boolean> {
  const fence = { key, token };
  try {
    if (lease === undefined) return await releaseByToken(client, fence, options);
    await client.revokeLease(lease, { ...options, fence });
    return true;
  } catch (error) {
    if (error instanceof Fenced) return false;
    throw error;
  }
}

/** Deletes the lock's entry. The caller does not know the lease, so that stays if it has other keys. */
async function releaseByToken(client: LeaseClient, fence: Ownership, given: CallOptions): Promise<boolean> {
  const { key, token } = fence;
  const left = timeLeft(given);
  const options = (): CallOptions => ({ ...given, ...left() });
  const entry = await client.get(sequentialPath(key, token), { ...options(), keysOnly: true });
  if (entry?.createRevision !== token || entry.lease === 0) return false;
  const readLease = () => client.leaseStatus(entry.lease, options());
  // Detaching rewrites the entry. Only its lease tells it from the entry of a leader that has changed its
  // value. A caller that may not read the lease is trusted, since it may delete the entry in any case.
  if (entry.version === 1 || (await readLease().catch(unless("PERMISSION_DENIED")))?.session === true) {
    throw new InvalidArgument(
      `releaseLock ${key}: token ${token} is not that of a detached lock; ask its holder with requestRelease, or remove it with \`quorate unlock\``,
    );
  }
  await client.delete(entry.path, { ...options(), recursive: true, fence });
  await revokeIfEmpty(readLease, () => client.revokeLease(entry.lease, options()));
  return true;
}
