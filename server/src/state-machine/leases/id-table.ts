import type { LeaseId } from "./lease-id.js";

/**
 * Number of parts, a power of two: with a million leases, each holds some 16,000 and grows within a
 * millisecond or two.
 */
const PARTS = 64;
/**
 * The number of consecutive ids that share a part. Leases granted together are renewed together, so this
 * keeps them close in memory.
 */
const RUN_IDS = 256;
/** The number of trailing digits that select the part of a string id. */
const LAST_DIGITS = 15;

/**
 * A map by id, in parts. A Map that grows moves everything it holds at once, which at a million leases stops
 * the node for a tenth of a second and more. Runs of ids are spread at random, since parts that fill up
 * evenly would all grow at the same moment.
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
   * All values, in no particular order. What is added or removed while they are read may be among them or
   * not; all others are, once.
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
