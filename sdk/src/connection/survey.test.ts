import { create } from "@bufbuild/protobuf";
import { StreamHeartbeatSchema } from "@quorate/proto";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { ScriptedNetwork } from "../../test-support/scripted-network.js";
import { EndpointPool } from "../endpoints/endpoint-pool.js";
import { ConnectionHealth } from "./connection-health.js";
import { Connections } from "./connections.js";
import * as pings from "./ping.js";
import { traffic } from "./traffic.js";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const STEADY = [81, 80, 120, 82];
const UNEVEN = [40, 90, 55, 200];

/** A connection to the node "a:1", whose pings take `delaysMs` in turn. The node "b:1" is near. */
function connected(delaysMs: readonly number[]) {
  const { dials } = new ScriptedNetwork();
  const pool = new EndpointPool(["a:1", "b:1"], () => 0);
  let sent = 0;
  vi.spyOn(pings, "pingFailure").mockImplementation(({ endpoint }) => {
    const ms = endpoint === "a:1" ? delaysMs[sent++ % delaysMs.length] : 1;
    return new Promise((resolve) => setTimeout(resolve, ms));
  });
  const connections = new Connections(pool);
  // Without spares, only surveys dial.
  vi.spyOn(connections, "served").mockReturnValue();
  const health = new ConnectionHealth(connections.get("a:1", traffic.smallCalls), connections, {
    isWaiting: () => false,
    bytesBeforePing: () => undefined,
    onChange: () => undefined,
  });
  return async (seconds: number, what: "responses" | "heartbeats") => {
    for (let second = 0; second < seconds; second++) {
      await vi.advanceTimersByTimeAsync(1_000);
      if (what === "responses") health.markServing();
      else health.heartbeat(create(StreamHeartbeatSchema, { nextMs: 1_000 }), true);
    }
    return { isFar: pool.proximity.isFar("a:1"), dials: dials.length, sent };
  };
}

it.each([
  ["a distant node behind a proxy", STEADY, { isFar: true, dials: 2, sent: 8 }],
  ["a busy node", UNEVEN, { isFar: false, dials: 1, sent: 8 }],
  ["a near node", [1], { isFar: false, dials: 1, sent: 1 }],
])("recognizes %s although its TCP handshake is fast", async (_, delaysMs, expected) => {
  expect(await connected(delaysMs)(10, "responses")).toEqual(expected);
});

it("pings no node whose distance is known", async () => {
  expect(await connected(STEADY)(300, "responses")).toEqual({ isFar: true, dials: 2, sent: 8 });
});

it("repeats an inconclusive survey only when the client is no longer idle", async () => {
  vi.spyOn(Math, "random").mockReturnValue(0);
  const delaysMs = [...UNEVEN];
  const receive = connected(delaysMs);
  expect(await receive(300, "heartbeats")).toEqual({ isFar: false, dials: 1, sent: 8 });
  delaysMs.fill(80);
  expect(await receive(3, "responses")).toEqual({ isFar: true, dials: 2, sent: 16 });
});
