import { expect, it } from "vitest";
import { compare, del, put, range, txn } from "../state-machine/machine.test-support.ts";
import { pathIn, subjectsOf } from "./operation-request.ts";
import { listRange } from "./ranges.ts";

it("logs and traces show a list's directory as its path, even for a later page", () => {
  const listings = [
    listRange({ directory: "/a", limit: 9 }),
    listRange({ directory: "/a", limit: 9, after: "/a/b", recursive: true }),
    listRange({ directory: "", limit: 9 }),
    range("/a/b"),
    range("/a", { end: "/c" }),
  ];
  expect(listings.map(pathIn)).toEqual(["/a", "/a", "/", "/a/b", "/a"]);
});

it("a transaction's audit record lists the keys it writes and, if permission was denied, also those it reads", () => {
  const inner = txn([], [del("/d")]);
  const asked = txn([compare("/a", "version", "equal", 1)], [put("/b"), range("/c"), inner], [put("/b")]);
  expect(subjectsOf(asked, false)).toEqual(["/b", "/d"]);
  expect(subjectsOf(asked, true)).toEqual(["/a", "/b", "/c", "/d"]);
});

it("logs and traces convert only the start of a very long key", () => {
  const key = `/${"\x02".repeat(1_000_000)}`;
  const requests = [
    put(key),
    del(key),
    range(key),
    range(`${key}/`, { end: `${key}0` }),
    txn([], [put(key)]),
  ];
  for (const request of requests) expect(subjectsOf(request, true)).toEqual([`etcd:/${"%02".repeat(1_024)}`]);
});

it("the audit record of a lease operation lists the lease IDs", () => {
  const grant = { kind: "grant", ttlMs: 1_000, session: false } as const;
  expect(subjectsOf({ ...grant, lease: 0 }, false)).toEqual([]);
  expect(subjectsOf({ ...grant, lease: 7 }, false)).toEqual(["lease 7"]);
  expect(subjectsOf({ kind: "keepAlive", leases: [1, 2] }, true)).toEqual(["lease 1", "lease 2"]);
});
