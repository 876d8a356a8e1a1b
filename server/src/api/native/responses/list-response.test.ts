import { expect, it } from "vitest";
import { codecOf, ListResponseSchema } from "#proto";
import { listRange } from "../../../operations/ranges.ts";
import { put, TestMachine } from "../../../state-machine/machine.test-support.ts";
import { toCachedListResponse } from "./list-response.ts";
import { responseBytes } from "./response-bytes.ts";

const wire = codecOf(ListResponseSchema);

it("a cached list encodes like an uncached one, with each response's own revision", () => {
  const test = new TestMachine();
  for (const name of ["a", "b/c", "ü"]) test.run(put(`/d/${name}`, `value of ${name}`));
  const read = test.machine.read(listRange({ directory: "/d", limit: 2 }));
  if (read.kind === "error") throw new Error(read.message);
  for (const revision of [3, 4_000_000]) {
    const plain = toCachedListResponse({ ...read, revision });
    const kept = toCachedListResponse({ ...read, revision, isKept: true });
    expect(wire.decode(wire.encode(kept))).toEqual(wire.decode(wire.encode(plain)));
    expect(responseBytes({ case: "list", value: kept })).toBeGreaterThanOrEqual(wire.encode(plain).length);
  }
});

it("an empty cached list is encoded correctly", () => {
  const read = new TestMachine().machine.read(listRange({ directory: "/none", limit: 2 }));
  if (read.kind === "error") throw new Error(read.message);
  const answer = toCachedListResponse({ ...read, isKept: true });
  expect(wire.decode(wire.encode(answer)).nodes).toEqual([]);
});
