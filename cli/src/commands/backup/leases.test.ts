import { expect, it } from "vitest";
import { rounds } from "./leases.js";

it("writes the keys of different leases in one directory in the order of their creation", () => {
  const created = [
    ["/l/c", 1],
    ["etcd:m/b", 2],
    ["/l/b", 1],
    ["/l/a", 3],
    ["etcd:m/a", 4],
    ["/l/0", 1],
  ] as const;
  const keys = created.map(([key, lease], createRevision) => ({
    key,
    lease,
    createRevision,
    leased: true,
    value: Buffer.of(),
  }));
  expect(rounds(keys.toReversed()).map((round) => round.map(({ key }) => key))).toEqual([
    ["/l/c", "etcd:m/b", "/l/b"],
    ["/l/a", "etcd:m/a"],
    ["/l/0"],
  ]);
});
