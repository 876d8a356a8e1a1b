import type { Key } from "../keys/key.ts";
import { OrderedKeys } from "../keys/ordered-keys.ts";
import { type LeaseId, leaseIdOf } from "./lease-id.ts";

/** Lease IDs in unsigned numeric order, for paginated listing. Negative IDs sort last. */
export class IdIndex {
  readonly #keys = new OrderedKeys();

  add(id: LeaseId): void {
    this.#keys.add(keyOf(id));
  }

  delete(id: LeaseId): void {
    this.#keys.delete(keyOf(id));
  }

  /** Yields the IDs after `id`. Modifying the index invalidates the iteration. */
  *after(id: LeaseId): Generator<LeaseId> {
    for (const key of this.#keys.from(`${keyOf(id)}\0`)) yield idOf(key);
  }
}

/** Spells an ID as four characters of 16 bits. Decimal digits would cost a tenth of a put with a TTL. */
function keyOf(id: LeaseId): Key {
  const high =
    typeof id === "number" ? Math.floor(id / 2 ** 32) : Number(BigInt.asUintN(32, BigInt(id) >> 32n));
  const low = typeof id === "number" ? id >>> 0 : Number(BigInt.asUintN(32, BigInt(id)));
  return String.fromCharCode(high >>> 16, high & 0xffff, low >>> 16, low & 0xffff);
}

function idOf(key: Key): LeaseId {
  let id = 0n;
  for (let at = 0; at < key.length; at++) id = (id << 16n) | BigInt(key.charCodeAt(at));
  return leaseIdOf(BigInt.asIntN(64, id));
}
