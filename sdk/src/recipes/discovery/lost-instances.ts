import type { ServiceInstance } from "./instance.ts";

/** The maximum number of instances to remember: more than a service has, unless they keep crashing. */
const LOST_MAX = 10_000;

/** The instances whose registration ended while they were up. Times are from a monotonic clock. */
export class LostInstances {
  readonly #keepMs: number;
  /** By address, because a restarted instance has a new ID. The oldest comes first. */
  readonly #lost = new Map<string, { readonly instance: ServiceInstance; readonly untilMs: number }>();

  constructor(keepMs: number) {
    this.#keepMs = keepMs;
  }

  get isEmpty(): boolean {
    return this.#lost.size === 0;
  }

  get all(): ServiceInstance[] {
    return [...this.#lost.values()].map(({ instance }) => instance);
  }

  add(instance: ServiceInstance, nowMs: number): void {
    this.forget(instance);
    this.#lost.set(instance.address, { instance, untilMs: nowMs + this.#keepMs });
  }

  forget({ address }: ServiceInstance): void {
    // A lookup hashes the address, even in an empty map.
    if (!this.isEmpty) this.#lost.delete(address);
  }

  /** Drops the instances that have been kept long enough. Returns whether there were any. */
  expire(nowMs: number): boolean {
    const { size } = this.#lost;
    for (const [address, { untilMs }] of this.#lost) {
      if (untilMs > nowMs && this.#lost.size <= LOST_MAX) break;
      this.#lost.delete(address);
    }
    return this.#lost.size < size;
  }
}
