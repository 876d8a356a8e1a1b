import { expect, it } from "vitest";
import { eventually, sleep } from "../../../../test/eventually.ts";
import { FakeLink } from "../../../test-support/fake-link.ts";
import { scriptedCluster } from "../../../test-support/scripted-cluster.ts";
import type { ScriptedNode } from "../../../test-support/scripted-node.ts";
import { steadyClock } from "../../../test-support/steady-clock.ts";

steadyClock();

const { startNode, open } = scriptedCluster();

/** Records the kinds of a node's operations from now on, except keepalives. */
function record(node: ScriptedNode): string[] {
  const kinds: string[] = [];
  node.onOperation = ({ operation }) => {
    if (operation.case !== "keepAlive") kinds.push(operation.case);
    return { kind: "serve" };
  };
  return kinds;
}

const queued = (node: ScriptedNode, count: number) =>
  eventually(() => [...node.store.entries.keys()].filter((path) => path.startsWith("/l/")).length === count);

it.each([
  ["lock", [], ["put"]],
  ["readLock", [], ["put"]],
  ["writeLock", [], ["put"]],
  ["semaphore", [2], ["put"]],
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
  expect(kinds).toEqual(["put", "delete"]);
});

it("a timeout says that no node responded, and then reads nothing", async () => {
  const node = await startNode();
  const client = await open(node);
  node.onOperation = ({ operation }) => ({ kind: operation.case === "put" ? "ignore" : "serve" });
  await expect(client.lock("/l", { timeoutMs: 1_000 })).rejects.toMatchObject({
    code: "DEADLINE_EXCEEDED",
    message: "/l: not acquired within 1 s: no node responded",
    wait: { reason: "no-response", key: "/l" },
  });
  node.onOperation = () => ({ kind: "serve" });
  node.breakSessions();
});

/** Makes a node ignore one kind of operation. */
function ignore(node: ScriptedNode, ignored: string): void {
  node.onOperation = ({ operation }) => ({ kind: operation.case === ignored ? "ignore" : "serve" });
}

/** Covers the steps of the test's clock, in milliseconds. */
const STEPS_MS = 65;

/** Resolves with a call's error, or with "late" if it has not rejected within `ms`. */
const errorWithin = (ms: number, call: Promise<unknown>) =>
  Promise.race([call.catch((error) => error), sleep(ms + STEPS_MS).then(() => "late")]);

it("a short timeout of an unconfirmed request is unknown at once, without a read", async () => {
  const node = await startNode();
  const client = await open(node);
  node.onOperation = () => ({ kind: "ignore" });
  expect(await errorWithin(100, client.lock("/l", { timeoutMs: 100 }))).toMatchObject({
    wait: { reason: "unknown" },
  });
  expect(node.operations.map(({ operation }) => operation.case)).not.toContain("list");
  node.onOperation = () => ({ kind: "serve" });
  node.breakSessions();
});

it.each([
  ["lock", ["/l"], 100, 50],
  ["lock", ["/l"], 2_000, 200],
  ["lock", ["/l"], 12_000, 1_000],
  ["writeLock", ["/l"], 100, 50],
  ["semaphore", ["/l", 1], 100, 50],
  ["campaign", ["/l", "ann"], 100, 50],
  ["lockAll", [["/l"]], 100, 50],
])(
  "%s %j with a timeout of %i ms waits %i ms for its explanation",
  async (call, given, timeoutMs, moreMs) => {
    const node = await startNode();
    const client = await open(node, { requestTimeoutMs: 600_000 });
    await client[call](...given);
    ignore(node, "list");
    const beganMs = performance.now();
    expect(await errorWithin(timeoutMs + moreMs, client[call](...given, { timeoutMs }))).toMatchObject({
      message: expect.stringMatching(/^\/l: not acquired/),
      wait: { reason: "unknown", key: "/l" },
    });
    expect(performance.now() - beganMs).toBeGreaterThanOrEqual(timeoutMs + moreMs);
  },
);

it.each([
  ["lock", ["/l"]],
  ["writeLock", ["/l"]],
  ["semaphore", ["/l", 1]],
  ["campaign", ["/l", "ann"]],
  ["lockAll", [["/k", "/l"]]],
])("%s %j says busy on time although a round trip takes longer than the allowance", async (call, given) => {
  const node = await startNode();
  const link = await FakeLink.to(node);
  const [holder, client] = [await open(node), await open(link.endpoint, { followLeader: false })];
  await (call === "lockAll" ? holder.lock("/l") : holder[call](...given));
  link.delayMs = 150;
  expect(await errorWithin(2_200, client[call](...given, { timeoutMs: 2_000 }))).toMatchObject({
    wait: { reason: "busy", key: "/l", holding: 1, waiting: 0 },
  });
});

it("a lock of a distant cluster reads nothing for an explanation once it is acquired", async () => {
  const node = await startNode();
  const link = await FakeLink.to(node);
  const client = await open(link.endpoint, { followLeader: false });
  link.delayMs = 150;
  const kinds = record(node);
  await client.lockAll(["/k", "/l"], { timeoutMs: 2_000 });
  await sleep(2_500);
  expect(kinds).toEqual(["txn", "put"]);
});

it("calls that share an explanation each keep their own limit and signal, and what they have learned", async () => {
  const node = await startNode();
  const client = await open(node);
  const { token } = await client.lock("/l");
  ignore(node, "timeToLive");
  const abort = new AbortController();
  setTimeout(() => abort.abort(), 5_100);
  const errors = await Promise.all([
    errorWithin(5_100, client.lock("/l", { timeoutMs: 5_000, signal: abort.signal })),
    errorWithin(5_500, client.lock("/l", { timeoutMs: 5_000 })),
    sleep(5_000).then(() => errorWithin(150, client.lock("/l", { timeoutMs: 100 }))),
  ]);
  const wait = { reason: "busy", holder: { token, client: undefined } };
  for (const error of errors) expect(error).toMatchObject({ code: "DEADLINE_EXCEEDED", wait });
});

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
