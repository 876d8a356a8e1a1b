import type { OperationRunner } from "../../../sdk/src/calls/operation.ts";
import { Closed } from "../../../sdk/src/errors/quorate-error.ts";
import { LeaseClock } from "../../../sdk/src/lease/lease-clock.ts";
import { currentWorld } from "../world/world.ts";
import type { ClientContext } from "./client.ts";

/** Keepalive intervals as fractions of the shortest TTL, ranging from the default to just before expiry. */
const cadences = [1 / 3, 0.6, 0.85];

/** Sends one keepalive request, and resolves to the TTL of each lease; 0 for one that has ended. */
export function sendKeepalive(
  runner: OperationRunner,
  ids: readonly number[],
  timeoutMs: number,
): Promise<number[]> {
  const value = { $typeName: "quorate.v1.KeepAliveRequest" as const, leaseIds: ids.map(BigInt) };
  return runner.run(
    { case: "keepAlive", value },
    (response) => (response.case === "keepAlive" ? response.value.ttlsMs.map(Number) : []),
    { timeoutMs },
  );
}

/**
 * Renews several leases with one keepalive request, as an application with many leases would through the raw
 * gRPC service.
 */
export class SharedKeepalives {
  readonly #context: ClientContext;
  readonly #runner: OperationRunner;
  /** The leases that exist as far as this client knows. */
  readonly #clocks = new Map<number, LeaseClock>();

  constructor(context: ClientContext, runner: OperationRunner) {
    this.#context = context;
    this.#runner = runner;
  }

  /** Grants some leases, renews them together for a while, then revokes each or lets it expire. */
  async run(): Promise<void> {
    const { random, recorder, sleep, stopping } = this.#context;
    try {
      const ttlMs = random.pick([1_000, 1_000, 2_000, 4_000]);
      for (let left = random.integer(2, 4); left > 0; left--) await this.#grant(ttlMs);
      const pauseMs = ttlMs * random.pick(cadences);
      for (let left = random.integer(2, 6); left > 0 && this.#clocks.size > 0 && !stopping(); left--) {
        await sleep(pauseMs);
        await this.#renew(pauseMs);
      }
      for (const id of [...this.#clocks.keys()]) if (random.chance(0.5)) await this.#revoke(id);
    } catch (error) {
      recorder.failed("shared keepalives", error);
    } finally {
      for (const id of [...this.#clocks.keys()]) this.#letGo(id);
    }
  }

  async #grant(wishedMs: number): Promise<void> {
    const { quorate, recorder } = this.#context;
    const sentMs = currentWorld().nowMs;
    const sentAtMs = performance.now();
    const { id, ttlMs } = await quorate.grantLease(wishedMs);
    recorder.tell({ kind: "leaseGranted", lease: id, ttlMs, sentMs });
    this.#clocks.set(id, new LeaseClock(sentAtMs, ttlMs, () => this.#lost(id)));
  }

  /**
   * Sends one keepalive. After a failure, renewals continue unless the lease has expired by the local clock.
   */
  async #renew(timeoutMs: number): Promise<void> {
    const { recorder } = this.#context;
    const sentMs = currentWorld().nowMs;
    const sentAtMs = performance.now();
    const ids = [...this.#clocks.keys()];
    if (ids.length === 0) return;
    try {
      const ttlsMs = await sendKeepalive(this.#runner, ids, timeoutMs);
      for (const [at, id] of ids.entries()) {
        const ttlMs = ttlsMs[at] ?? 0;
        recorder.tell({ kind: "keepaliveAnswered", lease: id, sentMs, ttlMs, leases: ids.length });
        if (ttlMs > 0) this.#clocks.get(id)?.renew(sentAtMs, ttlMs);
        else this.#clocks.get(id)?.stop();
      }
    } catch (error) {
      recorder.failed("shared keepalives", error);
      // The session has ended, and this workload does not reopen it.
      if (error instanceof Closed) for (const id of ids) this.#letGo(id);
    }
  }

  async #revoke(id: number): Promise<void> {
    const { quorate, recorder } = this.#context;
    await quorate.revokeLease(id);
    recorder.tell({ kind: "leaseRevoked", lease: id });
    this.#letGo(id);
  }

  #letGo(id: number): void {
    this.#clocks.get(id)?.stop();
  }

  /** Stops renewing a lease that may have expired. */
  #lost(id: number): void {
    const { recorder } = this.#context;
    const clock = this.#clocks.get(id);
    if (!this.#clocks.delete(id)) return;
    recorder.tell({ kind: "leaseLost", lease: id });
    recorder.tell({ kind: "leaseLetGo", lease: id });
    clock?.stop();
  }
}
