import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { NoQuorum } from "../errors/quorate-error.js";
import * as channels from "./channel.js";
import { breakerOptions } from "./circuit-breaker.js";
import { ConnectionHealth, type Verdict } from "./connection-health.js";
import { EndpointPool } from "./endpoint-pool.js";
import * as pings from "./ping.js";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** A connection on which the client waits, and whose pings the test answers. */
function waiting(uploadBytes = 0, pool = new EndpointPool(["a:1"], breakerOptions, () => 0)) {
  const sent: ((result: pings.PingResult) => void)[] = [];
  vi.spyOn(pings, "ping").mockImplementation((_connection, _options, done) => {
    sent.push(done);
    return () => undefined;
  });
  const verdicts: Verdict[] = [];
  const channel = channels.openChannel("127.0.0.1:1", pool.security);
  channel.close();
  const health = new ConnectionHealth({ endpoint: "a:1", channel }, pool, {
    isWaiting: () => true,
    uploadBytes: () => uploadBytes,
    onVerdict: (verdict) => void verdicts.push(verdict),
  });
  health.wait();
  return { health, sent, verdicts, pool };
}

it("reports a silent node after a second, and its recovery", () => {
  const { sent, verdicts } = waiting();
  vi.advanceTimersByTime(950);
  expect([sent.length, verdicts]).toEqual([1, []]);
  vi.advanceTimersByTime(50);
  sent[0]?.(0);
  expect(verdicts).toEqual(["failing", "serving"]);
});

it("sends no ping while the node serves", () => {
  const { health, sent } = waiting();
  for (let i = 0; i < 20; i++) {
    vi.advanceTimersByTime(400);
    health.served();
  }
  expect(sent).toEqual([]);
});

it("does not count the time for which the client's own event loop is blocked", () => {
  const { sent, verdicts } = waiting();
  vi.advanceTimersByTime(500);
  // After the block, each overdue timer fires once before the sockets are read.
  vi.spyOn(performance, "now").mockReturnValue(performance.now() + 30_000);
  vi.advanceTimersToNextTimer();
  sent[0]?.(0);
  expect(verdicts).toEqual([]);
});

it("tolerates a short election, but not a node that stays without a quorum", () => {
  const { sent, verdicts } = waiting();
  const reject = (): void => sent.at(-1)?.(new NoQuorum("no leader"));
  vi.advanceTimersByTime(500);
  reject();
  vi.advanceTimersByTime(250);
  sent[1]?.(0);
  vi.advanceTimersByTime(500);
  expect(verdicts).toEqual([]);
  for (let i = 0; i < 2; i++) {
    reject();
    vi.advanceTimersByTime(250);
  }
  expect(verdicts).toEqual(["failing"]);
});

it("waits for a ping that queues behind a large download", () => {
  const { verdicts } = waiting();
  const received = vi.spyOn(channels, "receivedBytes").mockImplementation(() => 100 * performance.now());
  vi.advanceTimersByTime(10_000);
  expect(verdicts).toEqual([]);
  received.mockReturnValue(0);
  vi.advanceTimersByTime(500);
  expect(verdicts).toEqual(["failing"]);
});

it("waits for a ping that queues behind a large upload at 5 Mbit/s", () => {
  const { verdicts } = waiting(1_250_000);
  vi.advanceTimersByTime(2_900);
  expect(verdicts).toEqual([]);
  vi.advanceTimersByTime(100);
  expect(verdicts).toEqual(["failing"]);
});

it("checks the connection at once when another connection of the client fails", () => {
  const { pool, sent } = waiting();
  pool.suspect("b:1", 0);
  expect(sent).toHaveLength(1);
});
