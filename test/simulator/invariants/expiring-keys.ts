import type { CommandBody, Entry, Put, TxnOperation } from "../../../server/src/state-machine/index.ts";
import { compareValues } from "../../../server/src/state-machine/keys/value.ts";
import type { ClientEvent } from "../observation.ts";
import { TIMED_LEVEL } from "./change-times.ts";
import type { CommandEffect } from "./command-effect.ts";
import { earliestEndMs, type LeaseBounds, latestEndMs } from "./lease-ends.ts";
import { violated } from "./violation.ts";

/** The end of each value that a workload puts with a TTL. It shows a TTL that was lost on the way to the log. */
export const EXPIRING_SUFFIX = " expires";

/** The lease that a put with a TTL created. */
interface KeyLease {
  readonly id: number;
  readonly ttlMs: number;
  /** When its put was appended, or its last acknowledged keepalive was sent. It lasts a TTL from then. */
  promisedMs: number;
  /** When its put or its last renewal was applied. */
  appliedMs: number;
  keys: number;
  expiredMs?: number;
}

/**
 * TTL:
 *
 * - A put with a TTL attaches its key to a new lease, also in a transaction.
 * - That lease ends with the command that overwrites or deletes its last key, and leaves nothing behind.
 * - It expires no sooner than a TTL after its put was appended, or an acknowledged keepalive was sent.
 * - In a healed cluster it expires within a minute after that, however often the leader changes.
 * - Below feature level 16, no such put reaches the log.
 */
export class ExpiringKeys {
  readonly #bounds: LeaseBounds;
  readonly #leases = new Map<number, KeyLease>();
  readonly #alive = new Set<KeyLease>();
  /** The leases that the entry being applied has ended. */
  #ended: number[] = [];
  readonly counts = { ttlsExpired: 0, ttlsEndedWithKeys: 0, ttlsRenewed: 0 };

  constructor(bounds: LeaseBounds) {
    this.#bounds = bounds;
  }

  /** Whether a put with a TTL created this lease. */
  has(id: number): boolean {
    return this.#leases.has(id);
  }

  /** Whether such a lease has a key, as of the last command. */
  alive(id: number): boolean {
    return (this.#leases.get(id)?.keys ?? 0) > 0;
  }

  /** Processes a command that the cluster applied at `level`. `appendedMs` tells when its entry was appended. */
  applied(
    { command, changes }: CommandEffect,
    level: number,
    appendedMs: () => number,
    trueMs: number,
  ): void {
    const { body } = command;
    const puts = putsWithTtl(body);
    if (level < TIMED_LEVEL && puts.length > 0)
      violated("TTL", `the log has a put with a TTL at feature level ${level}`, { level });
    if (body.kind === "checkpoint") {
      for (const { id } of body.leases) {
        const lease = this.#leases.get(Number(id));
        if (lease !== undefined) lease.appliedMs = trueMs;
      }
    }
    const left = new Set<KeyLease>();
    for (const { entry, previous } of changes) {
      if (entry !== undefined) this.#written(entry, puts, appendedMs, trueMs);
      const before = this.#leases.get(Number(previous?.lease));
      if (before === undefined) continue;
      before.keys -= 1;
      left.add(before);
    }
    for (const lease of left) if (lease.keys === 0) this.#end(lease, body.kind === "expire", trueMs);
  }

  /** Checks which of these leases a fully applied entry has ended, and whether the state still has any. */
  settle(index: number, leasesEnded: readonly number[], hasDeadlines: boolean): void {
    const expected = this.#ended.sort();
    this.#ended = [];
    const ended = leasesEnded.filter((id) => this.has(id)).sort();
    if (ended.join() === expected.join() && hasDeadlines === this.#alive.size > 0) return;
    violated("TTL", `entry ${index} does not end exactly the leases of puts that have no key left`, {
      index,
      expected,
      ended,
      hasDeadlines,
    });
  }

  event(event: ClientEvent): void {
    if (event.kind !== "ttlRenewed") return;
    const lease = this.#leases.get(event.lease);
    if (lease === undefined) violated("TTL", `no put created the renewed lease ${event.lease}`, { ...event });
    this.counts.ttlsRenewed += 1;
    lease.promisedMs = Math.max(lease.promisedMs, event.sentMs);
    this.#checkNotEarly(lease);
  }

  /** Returns the leases that still exist in a healed cluster, and checks that none is overdue. */
  lingering(healedMs: number, trueMs: number): number[] {
    for (const lease of this.#alive) {
      const latestMs = latestEndMs(this.#bounds, Math.max(lease.appliedMs, healedMs), lease.ttlMs);
      if (trueMs > latestMs)
        violated("TTL", `the keys of lease ${lease.id} outlive their TTL`, { ...lease, latestMs, trueMs });
    }
    return [...this.#alive].map(({ id }) => id);
  }

  #written(entry: Entry, puts: readonly Put[], appendedMs: () => number, trueMs: number): void {
    const { key, value } = entry;
    const id = Number(entry.lease);
    const ttlMs = puts.find((put) => key.startsWith(put.key) && compareValues(put.value, value) === 0)?.ttlMs;
    if (ttlMs !== undefined && id !== 0 && !this.has(id)) {
      const lease = { id, ttlMs, promisedMs: appendedMs(), appliedMs: trueMs, keys: 0 };
      this.#leases.set(id, lease);
      this.#alive.add(lease);
    } else if (Buffer.from(value).toString().endsWith(EXPIRING_SUFFIX)) {
      violated("TTL", `${key} was put with a TTL, and has no lease of its own`, { key, lease: id });
    }
    const lease = this.#leases.get(id);
    if (lease === undefined) return;
    if (!this.#alive.has(lease))
      violated("TTL", `${key} is put on lease ${id}, which has ended`, { key, ...lease });
    lease.keys += 1;
  }

  #end(lease: KeyLease, isExpiry: boolean, trueMs: number): void {
    this.#alive.delete(lease);
    this.#ended.push(lease.id);
    this.counts[isExpiry ? "ttlsExpired" : "ttlsEndedWithKeys"] += 1;
    if (isExpiry) lease.expiredMs = trueMs;
    this.#checkNotEarly(lease);
  }

  #checkNotEarly(lease: KeyLease): void {
    const { id, ttlMs, promisedMs, expiredMs } = lease;
    if (expiredMs === undefined || expiredMs >= earliestEndMs(this.#bounds, promisedMs, ttlMs)) return;
    violated("TTL", `the keys of lease ${id} expired after ${expiredMs - promisedMs} of ${ttlMs} ms`, {
      ...lease,
    });
  }
}

function putsWithTtl(body: CommandBody | TxnOperation): Put[] {
  if (body.kind === "txn") return [...body.then, ...body.otherwise].flatMap(putsWithTtl);
  return body.kind === "put" && body.ttlMs !== undefined ? [body] : [];
}
