import { describe, expect, it } from "vitest";
import type { Key } from "../keys/key.ts";
import { OrderedKeys } from "../keys/ordered-keys.ts";
import { put, TestMachine } from "../machine.test-support.ts";
import { Lease } from "./lease.ts";

/** A key set that counts its operations. An iteration counts once per key. */
class CountingKeys extends OrderedKeys {
  steps = 0;

  override add(key: Key): boolean {
    this.steps += 1;
    return super.add(key);
  }

  override delete(key: Key): boolean {
    this.steps += 1;
    return super.delete(key);
  }

  override *from(from: Key): Generator<Key, void, undefined> {
    for (const key of super.from(from)) {
      this.steps += 1;
      yield key;
    }
  }
}

/** The cost of attaching a key to a lease with `keyCount` keys, and of detaching it again. */
function stepsWith(keyCount: number): { steps: number; records: number } {
  const machine = new TestMachine();
  const id = machine.lease();
  for (let i = 0; i < keyCount; i += 1) machine.run(put(`/k/${i}`, "", { lease: id }));
  machine.flush();
  const lease = machine.machine.leaseInfo(id);
  if (!(lease instanceof Lease)) throw new Error("no lease");
  const counting = new CountingKeys();
  for (const key of lease.keys()) counting.add(key);
  counting.steps = 0;
  lease.attached = counting;
  machine.run(put("/new", "", { lease: id }));
  machine.run(put("/new", "1", { lease: id }));
  machine.run(put("/new"));
  const { leases } = machine.machine.takeDelta();
  return { steps: counting.steps, records: leases.length };
}

describe("a put on a lease", () => {
  it("a put on a lease costs the same with one attached key or ten thousand", () => {
    const few = stepsWith(1);
    expect(few.steps).toBeGreaterThan(0);
    expect(stepsWith(10_000)).toEqual(few);
  });
});
