import type { LeaseId } from "./lease-id.ts";

/**
 * Number of shards, a power of two. With a million leases, each holds about 16,000 and can be resized in a
 * millisecond or two.
 */
const PARTS = 64;
/**
 * The number of consecutive IDs in the same shard. Leases granted together are renewed together, so this
 * keeps them close in memory.
 */
const RUN_IDS = 256;
/** The number of trailing digits of a string ID that select its shard. */
const LAST_DIGITS = 15;

/**
 * A sharded map by lease ID. A single Map rehashes all its entries when it grows, which blocks the node for
 * 100 ms or more at a million leases. Blocks of IDs are scattered over the shards, because evenly filled
 * shards would all resize at the same time.
 */
export class IdTable<Value> {
  readonly #parts: Map<LeaseId, Value>[] = Array.from({ length: PARTS }, () => new Map<LeaseId, Value>());
  #size = 0;

  get size(): number {
    return this.#size;
  }

  get(id: LeaseId): Value | undefined {
    return this.#partOf(id).get(id);
  }

  set(id: LeaseId, value: Value): void {
    const part = this.#partOf(id);
    const before = part.size;
    part.set(id, value);
    this.#size += part.size - before;
  }

  delete(id: LeaseId): void {
    if (this.#partOf(id).delete(id)) this.#size -= 1;
  }

  /**
   * Iterates over all values in no particular order. Values added or removed during the iteration may or may
   * not appear; all others appear exactly once.
   */
  *values(): Generator<Value, void, undefined> {
    for (const part of this.#parts) yield* part.values();
  }

  #partOf(id: LeaseId): Map<LeaseId, Value> {
    const run = Math.floor((typeof id === "number" ? id : Number(id.slice(-LAST_DIGITS))) / RUN_IDS);
    let mix = (run | 0) ^ Math.floor(run / 2 ** 32);
    mix = Math.imul(mix ^ (mix >>> 16), 0x45d9f3b);
    mix = Math.imul(mix ^ (mix >>> 16), 0x45d9f3b);
    const part = this.#parts[(mix ^ (mix >>> 16)) & (PARTS - 1)];
    if (part === undefined) throw new Error("an id belongs to no part of the table");
    return part;
  }
}
