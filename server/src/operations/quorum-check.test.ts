import { afterEach, expect, it, vi } from "vitest";
import { noQuorum } from "../node/failure.js";
import type { ReadCallback } from "../node/requests/reads.js";
import { QuorumCheck } from "./quorum-check.js";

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

/** A ping with a hold of two seconds, at a node without a quorum. */
function heldPing() {
  vi.useFakeTimers();
  const ping = { hasQuorum: false, isWanted: true, outcome: "held" };
  const check = new QuorumCheck({ read: (fresh) => fresh(ping.hasQuorum ? undefined : noQuorum) });
  check
    .waitForQuorum(2_000, () => ping.isWanted)
    .then(
      () => Object.assign(ping, { outcome: "confirmed" }),
      ({ code }) => Object.assign(ping, { outcome: code }),
    );
  return ping;
}

it.each([
  ["there is a quorum", { hasQuorum: true }, 50, "confirmed"],
  ["its client has gone", { isWanted: false }, 50, "NO_QUORUM"],
  ["its time is up", {}, 500, "NO_QUORUM"],
])("holds a ping until %s", async (_, change, afterMs, outcome) => {
  const ping = heldPing();
  await vi.advanceTimersByTimeAsync(1_500);
  expect(ping.outcome).toBe("held");
  Object.assign(ping, change);
  await vi.advanceTimersByTimeAsync(afterMs);
  expect([ping.outcome, vi.getTimerCount()]).toEqual([outcome, 0]);
});
