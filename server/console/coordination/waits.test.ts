import { expect, it } from "vitest";
import type { Contended } from "./contenders.ts";
import { findDeadlocks, heldBy } from "./waits.ts";

/** Builds a lock whose queue contains the given sessions. The first one is the holder. */
const lock = (key: string, ...leases: string[]): Contended => ({
  key,
  contenders: leases.map((leaseId, at) => ({
    entry: { path: `${key}/${at}`, leaseId },
    isHolding: at === 0,
    name: leaseId,
  })),
});

it("reports exactly the sessions that form a deadlock cycle", () => {
  const locks = [lock("/a", "1", "2", "4"), lock("/b", "2", "3"), lock("/c", "3", "1"), lock("/d", "5", "1")];
  const circles = findDeadlocks(locks).map((circle) => circle.map(({ lock: key }) => key).sort());
  expect(circles).toEqual([["/a", "/b", "/c"]]);
  expect(findDeadlocks(locks.slice(0, 2))).toEqual([]);
  expect(heldBy(locks).get("2")).toEqual(["/b"]);
});

it("does not report a session that waits for its own lock as deadlocked", () =>
  expect(findDeadlocks([lock("/a", "1", "1")])).toEqual([]));
