import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { ScriptedNetwork } from "../../test-support/scripted-network.js";
import { breakerOptions } from "../endpoints/circuit-breaker.js";
import { EndpointPool } from "../endpoints/endpoint-pool.js";
import { ConnectionHealth } from "./connection-health.js";
import { Connections } from "./connections.js";
import * as pings from "./ping.js";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

it.each([
  ["a distant node behind a proxy", [81, 80, 120, 82], { isFar: true, dials: 2, sent: 8 }],
  ["a busy node", [40, 90, 55, 200], { isFar: false, dials: 1, sent: 8 }],
  ["a near node", [1], { isFar: false, dials: 1, sent: 1 }],
])("recognizes %s although its TCP handshake is fast", async (_, delaysMs, expected) => {
  const { dials } = new ScriptedNetwork();
  const pool = new EndpointPool(["a:1", "b:1"], breakerOptions, () => 0);
  let sent = 0;
  vi.spyOn(pings, "isPingServed").mockImplementation(({ endpoint }) => {
    const ms = endpoint === "a:1" ? delaysMs[sent++ % delaysMs.length] : 1;
    return new Promise((resolve) => setTimeout(resolve, ms, true));
  });
  const health = new ConnectionHealth(new Connections(pool).get("a:1"), pool, {
    isWaiting: () => false,
    bytesBeforePing: () => undefined,
    onChange: () => undefined,
  });
  for (let second = 0; second < 10; second++) {
    await vi.advanceTimersByTimeAsync(1_000);
    health.served();
  }
  expect({ isFar: pool.proximity.isFar("a:1"), dials: dials.length, sent }).toEqual(expected);
});
