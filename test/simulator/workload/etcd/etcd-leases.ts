import { KV, Lease } from "#proto/etcd";
import type { ClientContext } from "../client.ts";
import { bytesOf, EtcdClient } from "./etcd-client.ts";

/** TTLs that clients request, in seconds. */
const ttls = [1n, 2n, 3n];
/** Number of keepalives sent per TTL. */
const KEEPALIVES_PER_TTL = 4;

/** An etcd lease that is renewed on a keepalive stream until `end` is called, like a clientv3 session. */
export class EtcdLease {
  readonly id: bigint;
  /** Whether the lease was ended, or a keepalive has reported that it no longer exists. */
  isGone = false;
  readonly #context: ClientContext;
  readonly #etcd: EtcdClient;
  readonly #timer: NodeJS.Timeout;
  /** Simulation time at which the outstanding keepalive was sent. */
  #sentMs: number | undefined;
  #stream;

  /** Grants a lease. Resolves to undefined on failure. */
  static async grant(context: ClientContext, etcd: EtcdClient): Promise<EtcdLease | undefined> {
    const { recorder, random } = context;
    const sentMs = recorder.trueMs;
    try {
      const { ID, TTL } = await etcd.call(Lease.method.leaseGrant, { TTL: random.pick(ttls) });
      const ttlMs = Number(TTL) * 1_000;
      recorder.tell({ kind: "leaseGranted", lease: Number(ID), ttlMs, sentMs });
      return new EtcdLease(context, etcd, ID, ttlMs);
    } catch (error) {
      recorder.failed("lease", error);
      return undefined;
    }
  }

  private constructor(context: ClientContext, etcd: EtcdClient, id: bigint, ttlMs: number) {
    this.#context = context;
    this.#etcd = etcd;
    this.id = id;
    this.#stream = this.#open();
    this.#timer = setInterval(() => this.#keepAlive(), ttlMs / KEEPALIVES_PER_TTL);
  }

  /** Stops the keepalives, and revokes the lease or lets it expire. */
  async end(etcd = this.#etcd): Promise<void> {
    this.isGone = true;
    const { recorder, random } = this.#context;
    const lease = Number(this.id);
    clearInterval(this.#timer);
    this.#stream.cancel();
    recorder.tell({ kind: "leaseLetGo", lease });
    if (random.chance(0.3)) return;
    try {
      await etcd.call(Lease.method.leaseRevoke, { ID: this.id });
      recorder.tell({ kind: "leaseRevoked", lease });
    } catch (error) {
      recorder.failed("revoke", error);
    }
  }

  /** Sends a keepalive, switching nodes if the previous one received no response. */
  #keepAlive(): void {
    if (this.#sentMs !== undefined) {
      this.#stream.cancel();
      this.#stream = this.#open();
    }
    this.#sentMs = this.#context.recorder.trueMs;
    this.#stream.send({ ID: this.id });
  }

  #open() {
    return this.#etcd.stream(Lease.method.leaseKeepAlive, ({ ID, TTL }) => {
      const sentMs = this.#sentMs;
      this.#sentMs = undefined;
      if (sentMs === undefined) throw new Error(`a keepalive of lease ${ID} had two responses`);
      const ttlMs = Number(TTL) * 1_000;
      this.isGone ||= ttlMs <= 0;
      this.#context.recorder.tell({ kind: "keepaliveAnswered", lease: Number(ID), sentMs, ttlMs, leases: 1 });
    });
  }
}

/** Grants leases with an attached key, renews them for a while, and then revokes them or lets them expire. */
export async function runEtcdLeases(context: ClientContext): Promise<void> {
  const { recorder, random, thinkMs, stopping, sleep } = context;
  const etcd = new EtcdClient(context);
  while (!stopping()) {
    await sleep(random.exponential(thinkMs * 2));
    const lease = await EtcdLease.grant(context, etcd);
    if (lease === undefined) continue;
    try {
      await etcd.call(KV.method.put, { key: bytesOf(`/k/${recorder.freshValue()}`), lease: lease.id });
    } catch (error) {
      recorder.failed("lease", error);
    }
    await sleep(random.between(0, 4_000));
    await lease.end();
  }
  etcd.close();
}
