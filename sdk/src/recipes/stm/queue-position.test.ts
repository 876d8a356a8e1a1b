import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { compare } from "../../kv/compare.ts";
import { op } from "../../kv/op.ts";
import { QueuePosition } from "./queue-position.ts";
import { TransactionDeadline } from "./transaction-deadline.ts";
import { TransactionQueues } from "./transaction-queues.ts";

const { signal: stop } = new AbortController();
let queues: TransactionQueues;
const patiences: TransactionDeadline[] = [];

beforeEach(() => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  queues = new TransactionQueues();
});
afterEach(() => {
  for (const txnDeadline of patiences.splice(0)) txnDeadline.end();
  vi.useRealTimers();
});

function place(timeoutMs?: number): QueuePosition {
  const txnDeadline = new TransactionDeadline(timeoutMs, 5_000);
  patiences.push(txnDeadline);
  return new QueuePosition(queues, txnDeadline, stop);
}

/** Advances the fake clock and runs the timers that become due. */
async function pass(ms: number): Promise<void> {
  for (let leftMs = ms; leftMs > 0; leftMs -= 100) {
    vi.advanceTimersByTime(100);
    await new Promise((resolve) => setImmediate(resolve));
  }
}

it("serializes a client's transactions on the same key", async () => {
  const order: string[] = [];
  const [first, second, third, elsewhere] = [place(), place(), place(), place()];
  expect(await first.queueFor("/a")).toBe(false);
  const waiting = [second, third].map((each, n) => each.queueFor("/a").then(() => order.push(`${n + 2}`)));
  expect(await elsewhere.queueFor("/b")).toBe(false);
  await pass(100);
  expect(order).toEqual([]);
  first.leave();
  await pass(100);
  expect(order).toEqual(["2"]);
  second.leave();
  await Promise.all(waiting);
  third.leave();
  expect(queues.isTaken("/a")).toBe(false);
});

it("a new transaction waits for those queued on any of its keys", async () => {
  const [first, newcomer] = [place(), place()];
  const read = { compares: ["/b", "/a"].map((path) => compare.modRevision(path).equals(1)) };
  expect(await newcomer.joinExistingQueue(read)).toBe(false);
  await first.queueFor("/a");
  const waiting = newcomer.joinExistingQueue(read);
  first.leave();
  expect(await waiting).toBe(true);
  expect(await newcomer.joinExistingQueue(read)).toBe(false);
  newcomer.leave();
});

it("skips a slow transaction, which may be waiting for the next one in the queue", async () => {
  const [stuck, next] = [place(), place()];
  await stuck.queueFor("/a");
  const waiting = next.queueFor("/a");
  await pass(1_100);
  expect(await waiting).toBe(true);
  next.leave();
});

it("a queued transaction without a timeout waits as long as others get responses", async () => {
  const [first, patient, hurried] = [place(), place(), place(5_000)];
  await first.queueFor("/a");
  // Each earlier transaction blocks the queue for a second.
  const before = Array.from({ length: 10 }, () => place().queueFor("/a"));
  const waiting = patient.queueFor("/a");
  const refused = expect(hurried.queueFor("/a")).rejects.toMatchObject({
    code: "DEADLINE_EXCEEDED",
    message: "transact: other transactions on /a did not finish within 5 s",
  });
  for (let second = 0; second < 12; second += 1) {
    queues.recordResponse();
    await pass(1_000);
  }
  expect(await waiting).toBe(true);
  await Promise.all([refused, ...before]);
});

it("a queued transaction times out once no transaction gets responses", async () => {
  await place().queueFor("/a");
  const others = Array.from({ length: 10 }, () => place(60_000).queueFor("/a"));
  const refused = expect(place().queueFor("/a")).rejects.toMatchObject({ code: "DEADLINE_EXCEEDED" });
  await pass(12_000);
  await Promise.all([refused, ...others]);
});

it("does not prefetch for the next transaction when nested operations may reach the limit", async () => {
  const [first, second] = [place(), place()];
  await first.queueFor("/a");
  const waiting = second.queueFor("/a");
  const compares = [compare.modRevision("/a").equals(1)];
  expect(first.keyToPrefetch({ compares, then: [op.put("/a", "")] })).toBe("/a");
  expect(first.keyToPrefetch({ compares, then: [op.txn({ then: [op.put("/a", "")] })] })).toBeUndefined();
  first.leave();
  await waiting;
  second.leave();
});
