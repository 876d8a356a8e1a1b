import { beforeEach, expect, it, vi } from "vitest";
import { WatchHub } from "../../node/watches/watch-hub.ts";
import type { CommandBody, LockMode } from "../../state-machine/index.ts";
import { sequentialKey } from "../../state-machine/keys/key.ts";
import { put, TestMachine } from "../../state-machine/machine.test-support.ts";
import { LockWaiters } from "./lock-waiters.ts";

let state: TestMachine;
let watches: WatchHub;
let lockWaiters: LockWaiters;

beforeEach(() => {
  state = new TestMachine();
  watches = new WatchHub({
    isApplied: true,
    compactedRevision: 0,
    get revision() {
      return state.machine.revision;
    },
    changesFrom: () => [],
    previousOf: () => undefined,
  });
  lockWaiters = new LockWaiters({ machine: state.machine, watches });
});

function apply(body: CommandBody): number {
  state.run(body);
  Array.from(watches.dispatch(state.applied.changes));
  return state.machine.revision;
}

const queues = { mutex: "/l", read: "/l/read", write: "/l/write", semaphore: "/l/turn" } as const;

function contend(kind: LockMode["kind"] = "mutex", permits = 0) {
  const lease = state.session();
  const token = apply(put(queues[kind], "", { sequential: true, lease }));
  const waiter = { acquired: vi.fn(), failed: vi.fn() };
  const forget = lockWaiters.add(sequentialKey(queues[kind], token), { kind, permits }, waiter);
  return {
    token,
    forget,
    revisions: () => waiter.acquired.mock.calls.flat(),
    failures: () => waiter.failed.mock.calls.map(([{ code }]) => code),
    leave: () => apply({ kind: "revoke", lease }),
  };
}

const revisionsOf = (contenders) => contenders.map(({ revisions }) => revisions());

it("notifies only the next holder, once, and not when a waiter ahead of it leaves", () => {
  const [first, second, third] = [contend(), contend(), contend()];
  second.leave();
  second.forget();
  expect([first.revisions(), third.revisions()]).toEqual([[first.token], []]);
  const released = first.leave();
  expect([second.revisions(), third.revisions()]).toEqual([[], [released]]);
  expect(watches.count).toBe(0);
});

it.each(["mutex", "read", "write"])(
  "a %s waiter is not notified while an etcd client is ahead of it",
  (kind) => {
    const lease = state.lease();
    apply(put(`/l/${lease.toString(16)}`, "", { lease }));
    const waiter = contend(kind);
    expect(waiter.revisions()).toEqual([]);
    const released = apply({ kind: "revoke", lease });
    expect(waiter.revisions()).toEqual([released]);
  },
);

it("a lock waiter fails when an ordinary sequential key reaches the front", () => {
  const holder = contend();
  apply(put("/l", "", { sequential: true }));
  const waiter = contend();
  holder.leave();
  expect([waiter.revisions(), waiter.failures()]).toEqual([[], ["INVALID_ARGUMENT"]]);
  expect(watches.count).toBe(0);
});

it("notifies all readers up to the next writer at once, and that writer after the last of them", () => {
  const first = contend("write");
  const readers = Array.from({ length: 50 }, () => contend("read"));
  const [writer, late] = [contend("write"), contend("read")];
  expect(revisionsOf(readers).flat()).toEqual([]);
  const released = first.leave();
  expect(revisionsOf(readers)).toEqual(Array(50).fill([released]));
  for (const reader of readers.slice(1)) reader.leave();
  expect(revisionsOf([writer, late])).toEqual([[], []]);
  const read = readers[0].leave();
  const written = writer.leave();
  expect(revisionsOf([writer, late])).toEqual([[read], [written]]);
  expect(watches.count).toBe(0);
});

it("notifies as many of a semaphore's waiters as permits become free, each by its own number", () => {
  const lease = state.session();
  for (let held = 0; held < 3; held += 1) apply(put("/l/held", "", { sequential: true, lease }));
  const waiters = [1, 3, 3, 3, 5].map((permits) => contend("semaphore", permits));
  expect(revisionsOf(waiters).flat()).toEqual([]);
  const freed = apply({ kind: "revoke", lease });
  expect(revisionsOf(waiters)).toEqual([[freed], [freed], [freed], [], [freed]]);
});

it("a waiter whose entry is deleted is told nothing, and does not hold up the next", () => {
  const [holder, deleted, next] = [contend(), contend(), contend()];
  deleted.leave();
  const released = holder.leave();
  expect([deleted.revisions(), deleted.failures(), next.revisions()]).toEqual([[], [], [released]]);
  expect(watches.count).toBe(0);
});

it("a waiter that has unsubscribed is not notified, and leaves no watch", () => {
  const [holder, waiter] = [contend(), contend()];
  waiter.forget();
  expect(watches.count).toBe(0);
  holder.leave();
  expect(waiter.revisions()).toEqual([]);
});

it("waiters get a temporary error if the node's own watch ends, and can wait again", () => {
  const add = vi.spyOn(watches, "add");
  const [holder, ...waiters] = [contend(), contend(), contend()];
  const [, , sink] = add.mock.lastCall;
  sink.end("COMPACTED", "", 0);
  expect(waiters.map(({ failures }) => failures())).toEqual([["OVERLOADED"], ["OVERLOADED"]]);
  const again = { acquired: vi.fn(), failed: vi.fn() };
  lockWaiters.add(sequentialKey("/l", waiters[0].token), { kind: "mutex", permits: 0 }, again);
  const released = holder.leave();
  expect([again.acquired.mock.calls, waiters[0].revisions()]).toEqual([[[released]], []]);
  expect(watches.count).toBe(0);
});
