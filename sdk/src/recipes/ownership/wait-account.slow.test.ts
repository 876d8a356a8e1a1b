import { expect, it } from "vitest";
import { eventually } from "../../../../test/eventually.js";
import { expectWarnings } from "../../../../test/warnings.js";
import { fakeCluster } from "../../../test-support/fake-cluster.js";
import type { FakeNode } from "../../../test-support/fake-node.js";
import { steadyClock } from "../../../test-support/steady-clock.js";

steadyClock();

const { startNode, open } = fakeCluster();

/** Records the kinds of a node's operations from now on, except keepalives. */
function record(node: FakeNode): string[] {
  const kinds: string[] = [];
  node.onOperation = ({ operation }) => {
    if (operation.case !== "keepAlive") kinds.push(operation.case);
    return { kind: "serve" };
  };
  return kinds;
}

const queued = (node: FakeNode, count: number) =>
  eventually(() => [...node.store.entries.keys()].filter((path) => path.startsWith("/l/")).length === count);

// These are the requests of 0.4.0, which explained nothing.
it.each([
  ["lock", [], ["txn"]],
  ["readLock", [], ["txn", "list", "list"]],
  ["writeLock", [], ["txn", "list", "list"]],
  ["semaphore", [2], ["txn", "list", "txn"]],
])("a successful %s sends no request for an explanation or a warning", async (call, more, requests) => {
  const node = await startNode();
  const client = await open(node);
  const kinds = record(node);
  await client[call]("/l", ...more, { timeoutMs: 60_000 });
  expect(kinds).toEqual(requests);
});

it("a lock that is acquired after a wait sends no request for an explanation", async () => {
  const node = await startNode();
  const client = await open(node);
  const held = await client.lock("/l");
  const kinds = record(node);
  const waiting = client.lock("/l", { timeoutMs: 60_000 });
  await queued(node, 2);
  await held.release();
  await waiting;
  expect(kinds.filter((kind) => kind !== "list")).toEqual(["txn", "txn"]);
  // The scripted node does not announce a turn, so the waiter reads the queue before and after the release.
  expect(kinds.filter((kind) => kind === "list").length).toBeLessThanOrEqual(2);
});

it("a timeout says that no node responded, and then reads nothing", async () => {
  const node = await startNode();
  const client = await open(node);
  node.onOperation = ({ operation }) => ({ kind: operation.case === "txn" ? "ignore" : "serve" });
  await expect(client.lock("/l", { timeoutMs: 1_500 })).rejects.toMatchObject({
    code: "DEADLINE_EXCEEDED",
    message: "/l: not acquired within 1.5 s: no node responded",
    wait: { reason: "no-response", key: "/l" },
  });
  node.onOperation = () => ({ kind: "serve" });
  node.breakSessions();
});

it.each([
  ["unknown", "serve"],
  ["no-response", "ignore"],
])(
  "a timeout that is shorter than a round trip is %s if the node chooses to %s reads",
  async (reason, kind) => {
    const node = await startNode();
    const client = await open(node);
    node.onOperation = ({ operation }) => ({ kind: operation.case === "txn" ? "ignore" : kind });
    await expect(client.lock("/l", { timeoutMs: 100 })).rejects.toMatchObject({ wait: { reason } });
    node.onOperation = () => ({ kind: "serve" });
    node.breakSessions();
  },
);

it("a timeout does not say busy if the cluster has stopped responding during the wait", async () => {
  const node = await startNode();
  const client = await open(node, { requestTimeoutMs: 600_000 });
  await client.lock("/l");
  node.onOperation = ({ operation }) => ({ kind: operation.case === "list" ? "ignore" : "serve" });
  await expect(client.lock("/l", { timeoutMs: 300 })).rejects.toMatchObject({ wait: { reason: "unknown" } });
  await queued(node, 1);
});

it("the waiters of a client share one explanation, which reads only the front of the queue", async () => {
  const node = await startNode();
  const [holder, client] = [await open(node), await open(node)];
  const { token } = await holder.lock("/l");
  const waits = Array.from({ length: 200 }, () =>
    client.lock("/l", { timeoutMs: 2_000 }).catch((error) => error),
  );
  await queued(node, 201);
  const limits: number[] = [];
  node.onOperation = ({ operation }) => {
    if (operation.case === "list" && operation.value.after === "/l/0~")
      limits.push(Number(operation.value.limit));
    return { kind: "serve" };
  };
  for (const { wait } of await Promise.all(waits))
    expect(wait).toMatchObject({ reason: "busy", holder: { token } });
  expect(limits.length).toBeLessThan(20);
  expect(new Set(limits)).toEqual(new Set([32]));
});

it.each([
  ["readLock", []],
  ["semaphore", [1]],
])("a mutex is granted beside a %s on its key, with one warning", async (call, more) => {
  expectWarnings("QUORATE_MIXED_LOCK_KINDS");
  const client = await open(await startNode());
  await client[call]("/l", ...more);
  for (const _ of [1, 2]) await client.withLock("/l", () => undefined);
  expect(process.emitWarning).toHaveBeenCalledOnce();
});

it("a lock below another lock's key, or data there, is no reason for a warning", async () => {
  expectWarnings();
  const client = await open(await startNode());
  await Promise.all([client.readLock("/l/inner"), client.put("/m/read/data", "")]);
  await client.lockAll(["/l", "/m"]);
});
