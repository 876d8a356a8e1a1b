import { pino } from "pino";
import { expect, it } from "vitest";
import { nodeBounds } from "../bounds.ts";
import { MemorySpace } from "./memory-space.ts";

function watched(leaderBytes = () => 0) {
  const lines: string[] = [];
  const logger = pino({ messageKey: "msg" }, { write: (line) => lines.push(JSON.parse(line).msg) });
  const heap = {
    share: undefined as number | undefined,
    freeBytes: 0,
    limitBytes: 1_000,
    collections: 0,
    collect: () => void heap.collections++,
  };
  const machine = { spaceBytes: 1_000, roughLeaseCount: 0, roughResultBytes: 0 };
  const memory = new MemorySpace({ heap, state: { machine }, leaderBytes, logger });
  let nowMs = 0;
  const isLowAt = (share: number | undefined): boolean => {
    heap.share = share;
    nowMs += nodeBounds.memoryPollMs;
    memory.tick(nowMs);
    return memory.isLow;
  };
  return { heap, machine, isLowAt, lines };
}

it("reports low memory above a heap threshold, and recovers only well below it", () => {
  const { isLowAt, lines } = watched();
  expect([undefined, 0.75, 0.8, undefined, 0.7, 0.69, 0.75].map(isLowAt)).toEqual([
    ...[false, false, true, true, true, false, false],
  ]);
  expect(lines).toEqual([
    expect.stringMatching(/^low on memory: .* \(--max-old-space-size\): delete keys/),
    "free memory is sufficient again",
  ]);
});

it("requests one garbage collection when memory is low and the state has shrunk", () => {
  const { heap, machine, isLowAt } = watched();
  isLowAt(undefined);
  // This collection measured the initial heap usage.
  expect(heap.collections).toBe(1);
  isLowAt(0.9);
  machine.spaceBytes = 950;
  isLowAt(0.9);
  expect(heap.collections).toBe(1);
  machine.spaceBytes = 800;
  isLowAt(0.9);
  isLowAt(0.9);
  expect(heap.collections).toBe(2);
  isLowAt(0.5);
  machine.spaceBytes = 100;
  isLowAt(0.5);
  expect(heap.collections).toBe(2);
});

it("also requests a collection when the leases that filled the memory have ended", () => {
  const { heap, machine, isLowAt } = watched();
  machine.roughLeaseCount = 100_000;
  isLowAt(0.9);
  isLowAt(0.9);
  expect(heap.collections).toBe(0);
  machine.roughLeaseCount = 0;
  isLowAt(0.9);
  expect(heap.collections).toBe(1);
});

it("stays low when the timers of a former leader are freed", () => {
  let leaderBytes = 0;
  const { isLowAt } = watched(() => leaderBytes);
  expect(isLowAt(0.81)).toBe(true);
  leaderBytes = 160;
  expect(isLowAt(0.65)).toBe(true);
});
