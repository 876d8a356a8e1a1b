import { expect, it, vi } from "vitest";
import { allowWarnings } from "../../../test/warnings.ts";
import { scriptedCluster } from "../../test-support/scripted-cluster.ts";
import { clientCalls } from "../client/arguments.ts";
import { HistoryChanged } from "../errors/quorate-error.ts";
import { op } from "../kv/op.ts";
import { CallBoundary } from "./call-boundary.ts";

const { startNode, open } = scriptedCluster();
const work = () => undefined;
const detached = { key: "/l", token: 1, lease: 1 };

/** A use of each call that is bound to its client's history. */
const boundCalls = {
  get: (client) => client.get("/a"),
  list: (client) => client.list("/a"),
  put: (client) => client.put("/a", "v"),
  delete: (client) => client.delete("/a"),
  txn: (client) => client.txn({ then: [op.get("/a")] }),
  walk: (client) => client.walk("/a")[Symbol.asyncIterator]().next(),
  history: (client) => client.history("/a").next(),
  listNames: (client) => client.listNames("/a"),
  stat: (client) => client.stat("/a"),
  watch: (client) => client.watch("/a").next(),
  transact: (client) => client.transact((tx) => tx.get("/a")),
  ids: (client) => client.ids("/a").next(),
  until: (client) => client.until("/a", () => false),
  lease: (client) => client.lease(5_000),
  leases: (client) => client.leases().next(),
  leaseStatus: (client) => client.leaseStatus(1),
  leaseKeys: (client) => client.leaseKeys(1).next(),
  grantLease: (client) => client.grantLease(5_000),
  keepLeaseAlive: (client) => client.keepLeaseAlive(1),
  revokeLease: (client) => client.revokeLease(1),
  restoreLease: (client) => client.restoreLease({ id: 77, ttlMs: 5_000, remainingMs: 5_000, user: "" }),
  lock: (client) => client.lock("/l"),
  tryLock: (client) => client.tryLock("/l"),
  withLock: (client) => client.withLock("/l", work),
  runWhileLocked: (client) => client.runWhileLocked("/l", work),
  readLock: (client) => client.readLock("/l"),
  writeLock: (client) => client.writeLock("/l"),
  lockAll: (client) => client.lockAll(["/l", "/m"]),
  semaphore: (client) => client.semaphore("/l", 2),
  trySemaphore: (client) => client.trySemaphore("/l", 2),
  lockManager: (client) => client.lockManager("/l").request("name", work),
  who: (client) => client.who("/l"),
  requestRelease: (client) => client.requestRelease("/l"),
  fenced: (client) => client.fenced({ key: "/l", token: 1 }).put("/a", "v"),
  lockDetached: (client) => client.lockDetached("/l", 5_000),
  tryLockDetached: (client) => client.tryLockDetached("/l", 5_000),
  renewLock: (client) => client.renewLock(detached),
  releaseLock: (client) => client.releaseLock(detached),
  campaign: (client) => client.campaign("/e", "me"),
  runWhileLeading: (client) => client.runWhileLeading("/e", "me", work),
  leader: (client) => client.leader("/e"),
  observe: (client) => client.observe("/e").next(),
  barrier: (client) => client.barrier("/b", 2),
  partitions: (client) => client.partitions("/p", 1, work),
  queue: (client) => client.queue("/q").receive(),
  everyCron: (client) => client.everyCron("/j", "* * * * *", work),
};

const unobservedCalls = [
  // These move to a rebuilt cluster.
  ...["cache", "config", "discover", "register"],
  // The mutation may be another client's, from any history.
  "outcome",
  // The calls of operators say nothing about whether an instance works.
  ...[
    "status",
    "report",
    "survey",
    "logLevel",
    "timeline",
    "members",
    "addMember",
    "promoteMember",
    "updateMember",
  ],
  ...["replaceMember", "removeMember", "transferLeadership", "importBatch", "saveSnapshot", "raiseRevision"],
  ...["saveLeases", "audit"],
  // It never rejects.
  "close",
];

it("every call of the client passes the boundary, or has a reason not to", () => {
  expect([...Object.keys(boundCalls), ...unobservedCalls].sort()).toEqual(Object.keys(clientCalls).sort());
});

it("the boundary observes the HistoryChanged of each bound call", async () => {
  // `partitions` has a reader, which moves, and a registration, which fails.
  allowWarnings("QUORATE_HISTORY_MOVED", "HISTORY_CHANGED");
  const own = await startNode(undefined, { historyId: "a".repeat(16) });
  const client = await open(own, { onStateChange: () => undefined, requestTimeoutMs: 60_000 });
  own.stop();
  await startNode(undefined, { historyId: "b".repeat(16), port: own.port });
  await expect(client.get("/a")).rejects.toBeInstanceOf(HistoryChanged);
  const observe = vi.spyOn(CallBoundary.prototype, "observe");
  for (const [name, call] of Object.entries(boundCalls)) {
    observe.mockClear();
    await expect(call(client), name).rejects.toBeInstanceOf(HistoryChanged);
    expect(observe, name).toHaveBeenCalledWith(expect.any(HistoryChanged));
  }
});
