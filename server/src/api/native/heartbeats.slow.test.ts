import { afterEach, beforeEach, expect, it, vi } from "vitest";
import type { StreamHeartbeat } from "#proto";
import { Heartbeats } from "./heartbeats.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** A node whose `waiters` have just started to wait. A quorum check takes `confirmMs`. */
function nodeWith(waiters: number, clients = waiters) {
  const node = { confirmMs: 1, isAwaited: true, isRead: true, checks: 0 };
  const confirm = (): Promise<void> => {
    node.checks += 1;
    return new Promise((resolve) => setTimeout(resolve, node.confirmMs));
  };
  const heartbeats = new Heartbeats(confirm, () => clients);
  const streams = Array.from({ length: waiters }, () => {
    const received: (StreamHeartbeat & { atMs: number })[] = [];
    heartbeats.start({
      heartbeatState: () => (node.isAwaited ? { hasRequests: false, stalled: false } : undefined),
      sendHeartbeat: (heartbeat, sent) => {
        received.push({ ...heartbeat, atMs: performance.now() });
        if (node.isRead) sent();
      },
    });
    return received;
  });
  return { node, streams, received: streams[0] ?? [] };
}

it("sends nothing for a request that completes soon, and then stops its timer", async () => {
  const { node, received } = nodeWith(1);
  await vi.advanceTimersByTimeAsync(200);
  node.isAwaited = false;
  await vi.advanceTimersByTimeAsync(200);
  expect([received, vi.getTimerCount()]).toEqual([[], 0]);
});

it("serves 10,000 clients at the announced times, evenly, and at about 500 heartbeats a second", async () => {
  let draws = 0;
  vi.spyOn(Math, "random").mockImplementation(() => (draws++ % 1_000) / 1_000);
  const { streams } = nodeWith(10_000);
  await vi.advanceTimersByTimeAsync(45_000);
  const perSecond = new Array<number>(46).fill(0);
  let lateMaxMs = 0;
  for (const received of streams) {
    let dueAtMs = 400;
    for (const { atMs, nextMs } of received) {
      lateMaxMs = Math.max(lateMaxMs, atMs - dueAtMs, nextMs - 20_500);
      dueAtMs = atMs + nextMs;
      perSecond[Math.floor(atMs / 1_000)] = (perSecond[Math.floor(atMs / 1_000)] ?? 0) + 1;
    }
    lateMaxMs = Math.max(lateMaxMs, 45_000 - dueAtMs);
  }
  expect(lateMaxMs).toBeLessThanOrEqual(50);
  expect(Math.max(...perSecond.slice(1))).toBeLessThanOrEqual(520);
});

it("reports within 1.5 s that reads do not complete, as when the node applies nothing, and recovers", async () => {
  const { node, received } = nodeWith(1);
  await vi.advanceTimersByTimeAsync(1_350);
  node.confirmMs = 3_600_000;
  await vi.advanceTimersByTimeAsync(1_500);
  expect(received.filter(({ noQuorum }) => noQuorum)).toEqual([received.at(-1)]);
  node.confirmMs = 1;
  await vi.advanceTimersByTimeAsync(600);
  expect(received.at(-1)?.noQuorum).toBe(false);
});

it("tells the only waiter among 2,000 clients of a lost quorum with its next heartbeat", async () => {
  vi.spyOn(Math, "random").mockReturnValue(0);
  const { node, received } = nodeWith(1, 2_000);
  await vi.advanceTimersByTimeAsync(850);
  node.confirmMs = 3_600_000;
  await vi.advanceTimersByTimeAsync(4_500);
  expect(received.map(({ noQuorum }) => noQuorum)).toEqual([false, false, true]);
});

it("checks the quorum twice a second, however many clients wait", async () => {
  const { node } = nodeWith(200);
  await vi.advanceTimersByTimeAsync(10_000);
  expect(node.checks).toBe(20);
});

it.each([0, 100, 200, 300, 400])(
  "tells 200 waiters of a quorum lost at phase %i ms within a second and an interval, but not within 900 ms",
  async (phaseMs) => {
    let draws = 0;
    vi.spyOn(Math, "random").mockImplementation(() => (draws++ % 200) / 200);
    const { node, streams } = nodeWith(200);
    await vi.advanceTimersByTimeAsync(5_001 + phaseMs);
    node.confirmMs = 3_600_000;
    const lostAtMs = performance.now();
    await vi.advanceTimersByTimeAsync(5_000);
    const toldMs = streams.map((got) => (got.find(({ noQuorum }) => noQuorum)?.atMs ?? Infinity) - lostAtMs);
    expect(Math.min(...toldMs)).toBeGreaterThanOrEqual(900);
    expect(Math.max(...toldMs)).toBeLessThanOrEqual(1_000 + 500 + 2 * 200);
  },
);

it.each([0, 100, 200, 300, 400])(
  "tells 2,000 waiters evenly of a quorum lost at phase %i ms",
  async (phaseMs) => {
    let draws = 0;
    vi.spyOn(Math, "random").mockImplementation(() => (draws++ % 2_000) / 2_000);
    const { node, streams } = nodeWith(2_000);
    await vi.advanceTimersByTimeAsync(6_001 + phaseMs);
    node.confirmMs = 3_600_000;
    await vi.advanceTimersByTimeAsync(1_000 + 500 + 2 * 2_000);
    const perTick = new Map();
    for (const received of streams) {
      const { atMs } = received.find(({ noQuorum }) => noQuorum);
      perTick.set(atMs, (perTick.get(atMs) ?? 0) + 1);
    }
    // At 2 ms for each client, a tick has 50. No more than two ticks may fall together.
    expect(Math.max(...perTick.values())).toBeLessThanOrEqual(100);
  },
);

it("reports no problem when a distant quorum takes 800 ms to confirm", async () => {
  const { node, received } = nodeWith(1);
  node.confirmMs = 800;
  await vi.advanceTimersByTimeAsync(10_000);
  expect(received.map(({ noQuorum }) => noQuorum)).toEqual(new Array(20).fill(false));
});

it("queues one heartbeat for a client that does not read", async () => {
  const { node, received } = nodeWith(1);
  node.isRead = false;
  await vi.advanceTimersByTimeAsync(10_000);
  expect(received).toHaveLength(1);
});

it("announces a longer interval while its timers are late", async () => {
  const startedAtMs = Date.now();
  vi.spyOn(performance, "now").mockImplementation(() => 4 * (Date.now() - startedAtMs));
  const { received } = nodeWith(1);
  await vi.advanceTimersByTimeAsync(1_000);
  expect(received.at(-1)?.nextMs).toBeGreaterThan(1_500);
});
