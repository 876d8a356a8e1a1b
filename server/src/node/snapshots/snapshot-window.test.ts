import { describe, expect, test } from "vitest";
import { SnapshotWindow } from "./snapshot-window.ts";

const MIB = 1_048_576;

/** Sends `size` bytes over a modelled link, whose rate in Mbit/s may depend on the bytes sent so far. */
function transfer(size: number, roundTripMs: number, mbit: (sent: number) => number) {
  const window = new SnapshotWindow();
  const responsesMs: number[] = [];
  const seen = { totalMs: 0, gapMs: 0, queueMs: 0, inFlightBytes: 0 };
  let [sent, acknowledged, busyUntilMs] = [0, 0, 0];
  while (acknowledged < size) {
    const nowMs = seen.totalMs;
    const bytes = Math.min(window.nextBytes, MIB, size - sent);
    if (bytes > 0) {
      busyUntilMs = Math.max(busyUntilMs, nowMs) + bytes / (125 * mbit(sent));
      responsesMs.push(busyUntilMs + roundTripMs);
      window.sent(bytes, nowMs);
      sent += bytes;
      seen.queueMs = Math.max(seen.queueMs, busyUntilMs - nowMs);
      seen.inFlightBytes = Math.max(seen.inFlightBytes, sent - acknowledged);
    } else {
      seen.totalMs = responsesMs.shift() ?? Number.NaN;
      seen.gapMs = Math.max(seen.gapMs, seen.totalMs - nowMs);
      acknowledged += window.acknowledged(seen.totalMs);
    }
  }
  return seen;
}

test("fills a long link, with a bounded number of bytes in flight", () => {
  const { totalMs, inFlightBytes } = transfer(100 * MIB, 100, () => 1_000);
  expect(totalMs).toBeLessThan(3_000);
  expect(inFlightBytes).toBeLessThanOrEqual(9 * MIB);
});

describe("on a slow link", () => {
  test("queues less than an election timeout of data, and keeps the link busy", () => {
    const { totalMs, queueMs } = transfer(4 * MIB, 30, () => 0.75);
    expect(queueMs).toBeLessThan(1_000);
    expect(totalMs).toBeLessThan((1.15 * 4 * MIB) / (125 * 0.75));
  });

  test("is not misled by the initial burst that a rate limiter allows", () => {
    const { gapMs } = transfer(4 * MIB, 1, (sent) => (sent < 100_000 ? 1_000 : 0.75));
    expect(gapMs).toBeLessThan(5_000);
  });
});
