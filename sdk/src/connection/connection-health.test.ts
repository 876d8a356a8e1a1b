import { create } from "@bufbuild/protobuf";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { StreamHeartbeatSchema } from "#proto";
import { ScriptedNetwork } from "../../test-support/scripted-network.ts";
import * as channels from "../endpoints/channel.ts";
import { EndpointPool } from "../endpoints/endpoint-pool.ts";
import { ConnectionHealth } from "./connection-health.ts";
import { Connections } from "./connections.ts";
import * as pings from "./ping.ts";
import { traffic } from "./traffic.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.clearAllTimers().useRealTimers());

/** A connection on which the client waits. With `bytesBeforePing`, it has no heartbeats. */
function waiting(bytesBeforePing?: number, needsQuorum = true) {
  new ScriptedNetwork();
  const pool = new EndpointPool(["a:1"], () => 0);
  const sent = vi.spyOn(pings, "ping").mockReturnValue(() => undefined).mock.calls;
  const connections = new Connections(pool);
  const connection = connections.get("a:1", traffic.smallCalls);
  vi.spyOn(connection, "isReady", "get").mockReturnValue(true);
  const health = new ConnectionHealth(connection, connections, {
    isWaiting: () => true,
    needsQuorum: () => needsQuorum,
    bytesBeforePing: () => bytesBeforePing,
    waiter: () => ({}),
    onChange: () => undefined,
  });
  health.expectResponse();
  const beat = (nextMs: number, { noQuorum = false, isService = true } = {}): void =>
    health.heartbeat(create(StreamHeartbeatSchema, { nextMs, noQuorum }), isService);
  const failsAfter = (ms: number): boolean => vi.advanceTimersByTime(ms) && health.isFailing;
  return { pool, connection, health, sent, beat, failsAfter };
}

it("reports a silent node after a second, and its recovery, without a ping", () => {
  const { sent, beat, failsAfter } = waiting();
  expect([950, 50].map(failsAfter)).toEqual([false, true]);
  beat(500);
  expect([failsAfter(0), sent]).toEqual([false, []]);
});

it("waits for the announced interval, which an event neither shortens nor extends", () => {
  const { health, beat, failsAfter } = waiting();
  beat(7_000);
  vi.advanceTimersByTime(3_000);
  health.markServing({ nextMs: 0 });
  expect([4_450, 50].map(failsAfter)).toEqual([false, true]);
});

it("leaves a node that reports that it has no quorum", () => {
  const { beat, failsAfter } = waiting();
  beat(500, { noQuorum: true });
  expect(failsAfter(0)).toBe(true);
});

it.each([true, false])(
  "responses without a quorum hide a silence only if none is needed: %s",
  (needsQuorum) => {
    const { health, failsAfter } = waiting(undefined, needsQuorum);
    vi.spyOn(channels, "receivedBytes").mockImplementation(() => 100 * performance.now());
    for (let ms = 0; ms < 1_200; ms += 5) {
      vi.advanceTimersByTime(5);
      health.responded();
    }
    expect(failsAfter(0)).toBe(needsQuorum);
  },
);

it("only evidence of a quorum ends a failover", () => {
  const { health, beat } = waiting(undefined, false);
  beat(500, { noQuorum: true });
  health.responded();
  expect(health.failure).toMatchObject({ code: "NO_QUORUM" });
  health.markServing();
  expect(health.failure).toBeUndefined();
});

it("a request brings a distant deadline forward", () => {
  const { health, failsAfter } = waiting();
  health.markServing({ nextMs: 60_000, isBackground: true });
  health.expectResponse();
  expect([950, 50].map(failsAfter)).toEqual([false, true]);
});

it("leaves no timer once its connection is closed", async () => {
  const { connection } = waiting();
  await vi.advanceTimersByTimeAsync(10);
  connection.close();
  expect(vi.getTimerCount()).toBe(0);
});

it("ignores the heartbeats of a node that does not receive its requests", () => {
  const { beat, failsAfter } = waiting();
  vi.advanceTimersByTime(800);
  beat(500, { isService: false });
  expect(failsAfter(200)).toBe(true);
});

it("does not count the time for which the client's own event loop is blocked", () => {
  const { health } = waiting();
  // After the block, each overdue timer fires once before the sockets are read.
  vi.spyOn(performance, "now").mockReturnValue(performance.now() + 30_000);
  vi.advanceTimersToNextTimer();
  expect(health.isFailing).toBe(false);
});

it("waits for a heartbeat that queues behind a large download", () => {
  const { failsAfter } = waiting();
  const received = vi.spyOn(channels, "receivedBytes").mockImplementation(() => 100 * performance.now());
  expect(failsAfter(10_000)).toBe(false);
  received.mockReturnValue(0);
  expect(failsAfter(500)).toBe(true);
});

it.each([
  [
    "a download",
    ({ failsAfter }) => {
      vi.spyOn(channels, "receivedBytes").mockImplementation(() => 100 * performance.now());
      failsAfter(5_000);
    },
    0,
  ],
  [
    "a pause of the client",
    () => {
      vi.spyOn(performance, "now").mockReturnValue(performance.now() + 800);
      vi.advanceTimersToNextTimer();
    },
    0,
  ],
  ["a slow node", ({ failsAfter }) => failsAfter(700), 1],
])("only a slow node keeps the client patient: %s", (_, delay, count) => {
  const client = waiting();
  const wasNeeded = vi.spyOn(client.pool.patience, "wasNeeded");
  delay(client);
  client.beat(500);
  expect(wasNeeded).toHaveBeenCalledTimes(count);
});

it("waits for an upload, during which nothing can be read, but not for longer than the slowest link needs", () => {
  const { connection, failsAfter } = waiting();
  connection.uploads.sent(1n, 900_000);
  expect([6_900, 100].map(failsAfter)).toEqual([false, true]);
});

it("does not wait for an upload on a link that has proved to be fast", () => {
  const { connection, failsAfter } = waiting();
  connection.uploads.sent(1n, 900_000);
  connection.uploads.answered([{ sequence: 1n }]);
  connection.uploads.sent(2n, 900_000);
  expect(failsAfter(1_100)).toBe(true);
});

describe("without heartbeats", () => {
  it("sends no ping while the node serves", () => {
    const { health, sent } = waiting(0);
    for (let i = 0; i < 20; i++) {
      vi.advanceTimersByTime(400);
      health.markServing();
    }
    expect(sent).toEqual([]);
  });

  it("tolerates a short election, but not a node that stays without a quorum", () => {
    const { sent, failsAfter } = waiting(0);
    const respondAfter = (ms: number, clients?: number): boolean => {
      const isFailing = failsAfter(ms);
      sent.at(-1)?.[2](clients);
      return isFailing;
    };
    expect([respondAfter(600), respondAfter(300, 0), respondAfter(600), respondAfter(300)]).not.toContain(
      true,
    );
    expect([sent.length, failsAfter(100)]).toEqual([4, true]);
  });

  it("does not ping an unused connection during a long wait, even once the client is no longer patient", () => {
    const { pool, sent } = waiting(0);
    const factor = vi.spyOn(pool.patience, "factor", "get").mockReturnValue(8);
    vi.advanceTimersByTime(1_000);
    factor.mockReturnValue(1);
    vi.advanceTimersByTime(2_000);
    expect(sent).toEqual([]);
  });

  it("waits for a ping that queues behind a large upload", () => {
    expect([2_900, 100].map(waiting(300_000).failsAfter)).toEqual([false, true]);
  });

  it("waits for an election at a node that receives its pings, and still leaves time to find another", () => {
    const { sent, failsAfter } = waiting(0);
    vi.advanceTimersByTime(600);
    sent[0]?.[3]?.();
    expect([800, 100].map(failsAfter)).toEqual([false, true]);
  });
});
