import type { ImportedLease, Quorate } from "#sdk";
import { hasCode } from "../../errors/has-code.ts";
import { span } from "../../output/quantity.ts";
import { type EtcdClient, leaseIdOf } from "./etcd-client.ts";
import { withRetry } from "./retry.ts";

/** The minimum TTL of a lease while the import runs, and the renewal interval, in milliseconds. */
const HELD_MS = 3_600_000;
const RENEWAL_MS = 600_000;

/** The number of leases read from etcd concurrently and written in one batch. */
const BATCH_LEASES = 128;

/** The tolerance when comparing remaining TTLs, in milliseconds, since etcd reports whole seconds. */
const TOLERANCE_MS = 1_000;

/** A lease as written by `handOver`, and the time at which that request was sent. */
interface HandedOver extends ImportedLease {
  readonly sentMs: number;
}

/**
 * Copies of etcd's leases in this cluster, with their original IDs.
 *
 * Invariant: a copy expires only after the original has. Until the cut-over, clients renew only the original,
 * so the copy has a long TTL. `handOver` then sets the original TTL and remaining time.
 */
export class ImportedLeases {
  readonly #client: Quorate;
  readonly #etcd: Pick<EtcdClient, "lease">;
  readonly #write: (leases: readonly ImportedLease[]) => Promise<void>;
  readonly #held = new Set<bigint>();
  readonly #handedOver: HandedOver[] = [];
  #renewedMs = performance.now();

  constructor(
    client: Quorate,
    etcd: Pick<EtcdClient, "lease">,
    write: (leases: readonly ImportedLease[]) => Promise<void>,
  ) {
    this.#client = client;
    this.#etcd = etcd;
    this.#write = write;
  }

  /** The number of leases written by `handOver`. */
  get count(): number {
    return this.#handedOver.length;
  }

  /**
   * Creates the leases in this cluster, even those that have expired in etcd, whose key deletions arrive
   * later.
   */
  async hold(ids: readonly bigint[]): Promise<void> {
    const missing = [...new Set(ids)].filter((id) => !this.#held.has(id));
    if (missing.length === 0) return;
    const leases = missing.map(async (id) => held(id, (await this.#etcd.lease(id))?.ttlMs ?? 0));
    await this.#write(await Promise.all(leases));
    for (const id of missing) this.#held.add(id);
  }

  /** Every few minutes, renews the leases that etcd still has and revokes the others. */
  async renewIfDue(): Promise<void> {
    if (performance.now() - this.#renewedMs < RENEWAL_MS) return;
    this.#renewedMs = performance.now();
    for await (const alive of this.#findLiveLeases())
      await this.#write(alive.map(({ id, ttlMs }) => held(id, ttlMs)));
  }

  /** Sets the leases created by `hold`, and `others`, to their current TTL and remaining time in etcd. */
  async handOver(others: readonly bigint[]): Promise<void> {
    for (const id of others) this.#held.add(id);
    for await (const alive of this.#findLiveLeases()) {
      const sentMs = performance.now();
      const leases = alive.map(({ id, ttlMs, deadlineMs }) => ({
        id: leaseIdOf(id),
        ttlMs,
        remainingMs: Math.max(1, Math.ceil(deadlineMs - sentMs)),
      }));
      await this.#write(leases);
      for (const lease of leases) this.#handedOver.push({ ...lease, sentMs });
    }
  }

  /** Reads the leases of this cluster back, and describes each that differs from what etcd reported. */
  async differences(): Promise<string[]> {
    const saved = await withRetry(() => this.#client.saveLeases());
    const here = new Map(saved.map((lease) => [lease.id, lease]));
    const nowMs = performance.now();
    return this.#handedOver.flatMap(({ id, ttlMs, remainingMs, sentMs }) => {
      const name = `lease ${BigInt(id).toString(16)}`;
      const leastMs = remainingMs - (nowMs - sentMs) - TOLERANCE_MS;
      const found = here.get(id);
      if (found === undefined) return leastMs > 0 ? `${name} is missing` : [];
      if (found.ttlMs !== ttlMs) return `${name} has a TTL of ${span(found.ttlMs)}, not ${span(ttlMs)}`;
      const isSame = found.remainingMs >= leastMs && found.remainingMs <= remainingMs + TOLERANCE_MS;
      return isSame ? [] : `${name} has ${span(found.remainingMs)} left, not ${span(remainingMs)}`;
    });
  }

  /** Yields, in batches, the leases created by `hold` that still exist in etcd. Revokes the others. */
  async *#findLiveLeases() {
    const ids = [...this.#held];
    for (let at = 0; at < ids.length; at += BATCH_LEASES) {
      const batch = ids.slice(at, at + BATCH_LEASES).map(async (id) => {
        const lease = await this.#etcd.lease(id);
        if (lease !== undefined) return [{ id, ...lease }];
        this.#held.delete(id);
        await withRetry(() => this.#client.revokeLease(leaseIdOf(id))).catch((error: unknown) => {
          if (!hasCode(error, "LEASE_NOT_FOUND")) throw error;
        });
        return [];
      });
      const alive = (await Promise.all(batch)).flat();
      if (alive.length > 0) yield alive;
    }
  }
}

function held(id: bigint, grantedMs: number): ImportedLease {
  const ttlMs = Math.max(grantedMs, HELD_MS);
  return { id: leaseIdOf(id), ttlMs, remainingMs: ttlMs };
}
