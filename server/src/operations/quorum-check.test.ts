import { afterEach, expect, it, vi } from "vitest";
import { noQuorum } from "../node/failure.ts";
import { Readiness } from "../node/readiness.ts";
import type { ReadCallback } from "../node/requests/reads.ts";
import { operationBounds } from "./bounds.ts";
import { QuorumCheck } from "./quorum-check.ts";

afterEach(() => void vi.useRealTimers());

it("serves simultaneous pings with one read, and reports a quorum that was lost later", async () => {
  vi.useFakeTimers();
  const reads: ReadCallback[] = [];
  const check = new QuorumCheck({
    status: { term: 1 },
    read: (fresh) => void reads.push(fresh),
    onLeadershipChange: () => () => undefined,
  });
  const pings = Array.from({ length: 1_000 }, () => check.confirm());
  expect(reads).toHaveLength(1);
  reads[0]?.();
  await Promise.all(pings);
  vi.advanceTimersByTime(100);
  const later = check.confirm();
  reads[1]?.(noQuorum);
  await expect(later).rejects.toMatchObject({ code: "NO_QUORUM" });
});

it("confirms pings when an election reaches a new term, but only for a moment", async () => {
  vi.useFakeTimers();
  const reads: ReadCallback[] = [];
  const status = { term: 2 };
  let changed = (): void => undefined;
  const check = new QuorumCheck({
    status,
    read: (fresh) => void reads.push(fresh),
    onLeadershipChange: (listener) => {
      changed = listener;
      return () => undefined;
    },
  });
  const leaderless = check.confirm();
  changed();
  reads[0]?.(noQuorum);
  await expect(leaderless).rejects.toMatchObject({ code: "NO_QUORUM" });
  vi.advanceTimersByTime(100);
  const pending = check.confirm();
  status.term = 3;
  changed();
  await pending;
  await check.confirm();
  vi.advanceTimersByTime(250);
  const later = check.confirm();
  reads[2]?.(noQuorum);
  await expect(later).rejects.toMatchObject({ code: "NO_QUORUM" });
});

/** A node without a leader, at which pings with a hold of two seconds can be sent. */
function leaderlessNode() {
  vi.useFakeTimers();
  const status = { leader: 0, term: 1 };
  const read = vi.fn((fresh) => fresh(status.leader === 0 ? noQuorum : undefined));
  const freshness = new Readiness({ status: () => status, read, stallMs: 1_000 });
  const stopListeners = new Set();
  const onStop = (listener) => {
    stopListeners.add(listener);
    return () => stopListeners.delete(listener);
  };
  const check = new QuorumCheck({ status, read, freshness, onStop, onLeadershipChange: () => undefined });
  return {
    read,
    elect() {
      status.leader = 1;
      freshness.leaderChanged();
    },
    stop() {
      for (const listener of stopListeners) listener();
    },
    ping() {
      const ping = { outcome: "held", cancel: () => undefined };
      check.waitForQuorum(2_000, { onEnd: (cancel) => Object.assign(ping, { cancel }) }).then(
        () => Object.assign(ping, { outcome: "confirmed" }),
        ({ code }) => Object.assign(ping, { outcome: code }),
      );
      return ping;
    },
  };
}

it.each([
  ["there is a quorum", (node) => node.elect(), "confirmed"],
  ["its client has gone", (_, ping) => ping.cancel(), "NO_QUORUM"],
  ["its time is up", () => vi.advanceTimersByTime(500), "NO_QUORUM"],
  ["the node stops", (node) => node.stop(), "UNAVAILABLE"],
])("holds a ping without polling until %s", async (_, change, outcome) => {
  const node = leaderlessNode();
  const ping = node.ping();
  await vi.advanceTimersByTimeAsync(1_500);
  expect([ping.outcome, node.read.mock.calls.length]).toEqual(["held", 1]);
  change(node, ping);
  await vi.advanceTimersByTimeAsync(0);
  expect([ping.outcome, vi.getTimerCount()]).toEqual([outcome, 0]);
});

it("answers pings beyond its limit at once, and confirms all that it holds with one read", async () => {
  const node = leaderlessNode();
  const held = Array.from({ length: operationBounds.heldPingsMax }, () => node.ping());
  const surplus = node.ping();
  await vi.advanceTimersByTimeAsync(0);
  expect(surplus.outcome).toBe("NO_QUORUM");

  held.pop().cancel();
  await vi.advanceTimersByTimeAsync(0);
  held.push(node.ping());
  await vi.advanceTimersByTimeAsync(0);
  node.read.mockClear();
  node.elect();
  await vi.advanceTimersByTimeAsync(0);
  expect(new Set(held.map(({ outcome }) => outcome))).toEqual(new Set(["confirmed"]));
  expect(node.read).toHaveBeenCalledTimes(1);
});
