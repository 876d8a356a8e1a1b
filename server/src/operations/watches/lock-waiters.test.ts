import { beforeEach, expect, it, vi } from "vitest";
import { WatchHub } from "../../node/watches/watch-hub.js";
import type { CommandBody } from "../../state-machine/index.js";
import { sequentialKey } from "../../state-machine/keys/key.js";
import { put, TestMachine } from "../../state-machine/machine.test-support.js";
import { LockWaiters } from "./lock-waiters.js";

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

function contend() {
  const lease = state.session();
  const token = apply(put("/l", "", { sequential: true, lease }));
  const notified = vi.fn();
  const forget = lockWaiters.add("/l", sequentialKey("/l", token), notified);
  return {
    token,
    forget,
    revisions: () => notified.mock.calls.flat(),
    leave: () => apply({ kind: "revoke", lease }),
  };
}

it("notifies only the next holder, once, and not when a waiter ahead of it leaves", () => {
  const [first, second, third] = [contend(), contend(), contend()];
  second.leave();
  second.forget();
  expect([first.revisions(), third.revisions()]).toEqual([[first.token], []]);
  const released = first.leave();
  expect([second.revisions(), third.revisions()]).toEqual([[], [released]]);
  expect(watches.count).toBe(0);
});

it("a lock waiter is not notified while an etcd client is ahead of it in the queue", () => {
  const lease = state.lease();
  apply(put(`/l/${lease.toString(16)}`, "", { lease }));
  const waiter = contend();
  expect(waiter.revisions()).toEqual([]);
  const released = apply({ kind: "revoke", lease });
  expect(waiter.revisions()).toEqual([released]);
});

it("a lock waiter is told to read the queue itself when an entry without a lease reaches the front", () => {
  const holder = contend();
  apply(put("/l", "", { sequential: true }));
  const waiter = contend();
  holder.leave();
  expect(waiter.revisions()).toEqual([0]);
  expect(watches.count).toBe(0);
});
