import { expect, it } from "vitest";
import { leaseId } from "./lease-id.ts";

it.each([
  ["10", 10],
  ["0x10", 16],
  ["0x00000000000000FF", 255],
  ["0x7fffffffffffffff", "9223372036854775807"],
  ["0xffffffffffffffff", "-1"],
  ["-1", "-1"],
])("reads the lease ID %s", (text, id) => {
  expect(leaseId(text)).toBe(id);
});

it("explains how to pass an ID that etcdctl printed", () => {
  expect(() => leaseId("694d7a1b2c3d", "lease")).toThrow(/^--lease: .* write 0x694d7a1b2c3d$/);
});

it.each(["0x", "0x0", "0xg", "0x10000000000000001"])("rejects the lease ID %s", (text) => {
  expect(() => leaseId(text)).toThrow("is not a whole number");
});
