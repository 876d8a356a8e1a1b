import { expect, it } from "vitest";
import { ConfigPaths } from "./configurations.ts";
import * as locks from "./lock-queues.ts";
import { claimOf, isClaim, messageOfClaim, QueuePaths } from "./message-queues.ts";
import { GroupPaths, groupOfAssignment, parseAssignment, parsePartitionLock } from "./partition-groups.ts";

// The SDK builds these paths; the console and the CLI parse them.

const sequence = "0000000000000042";

it.each([
  ["/l", "exclusive"],
  [locks.readersOf("/l"), "read"],
  [locks.writersOf("/l"), "write"],
  [locks.waitersOf("/l"), "turn"],
  [locks.holdersOf("/l"), "held"],
])("finds the lock of an entry in %s", (directory, kind) => {
  const path = `${directory}/${sequence}`;
  expect(locks.queuePositionOf({ path, createRevision: 42, lease: 7 })).toEqual({ key: "/l", kind });
  expect(locks.queuePositionOf({ path, createRevision: 43, lease: 7 })).toBeUndefined();
  expect(locks.releaseRequestTarget(locks.releaseRequestPath(path))).toBe(path);
});

it("parses the paths of a message queue's directories and message locks", () => {
  const paths = new QueuePaths("/q");
  const lane = { priority: 3, dueMs: 1_800_000_000_000, deliveries: 20, interruptions: 3 };
  const [ready, later] = [`${paths.readyLane(7)}/${sequence}`, `${paths.laterLane(lane)}/${sequence}`];
  expect(paths.place(ready)).toEqual({ path: ready, priority: 7, dueMs: 0, deliveries: 0, interruptions: 0 });
  expect(paths.place(later)).toEqual({ path: later, ...lane });
  expect(paths.place(`${claimOf(ready)}/${sequence}`)).toBeUndefined();
  expect(paths.priorityOfDead(paths.deadLetter(ready))).toBe(7);
  expect(messageOfClaim(`${claimOf(later)}/${sequence}`)).toBe(later);
  expect([claimOf(ready), claimOf(later), "/insurance/claim"].map(isClaim)).toEqual([true, true, false]);
});

it("parses the keys and the assignment of a partition group", () => {
  const paths = new GroupPaths("/g");
  expect(groupOfAssignment(paths.workers)).toBe("/g");
  expect(parsePartitionLock(paths.partition(12))).toEqual({ group: "/g", id: 12 });
  expect(parseAssignment('{"partitions":2,"workers":{"a":[0,"x",-1,1]}}')).toEqual({
    partitions: 2,
    workers: new Map([["a", [0, 1]]]),
  });
  expect(parseAssignment('{"partitions":2}')).toEqual({ partitions: 0, workers: new Map() });
});

it.each(["/", "/c"])("distinguishes the documents and versions of the configuration %s", (directory) => {
  const paths = new ConfigPaths(directory);
  const keys = [paths.document("d"), paths.version(5), paths.successor(5), paths.schema];
  expect(keys.map((key) => paths.documentAt(key))).toEqual(["d", undefined, undefined, undefined]);
  const entries = keys.map((path) => ({ path, modRevision: 9 }));
  const revisions = paths.versionRevisions(entries);
  expect(entries.map((entry) => revisions.get(entry))).toEqual([undefined, 5, 9, undefined]);
});
