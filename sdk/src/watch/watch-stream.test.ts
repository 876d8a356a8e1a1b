import { create } from "@bufbuild/protobuf";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { WatchCreateSchema } from "#proto";
import { MEMBERS, ScriptedNetwork } from "../../test-support/scripted-network.ts";
import { Connections } from "../connection/connections.ts";
import { traffic } from "../connection/traffic.ts";
import { EndpointPool } from "../endpoints/endpoint-pool.ts";
import { NoQuorum } from "../errors/quorate-error.ts";
import { resolveOptions } from "../options/options.ts";
import * as immediates from "../process/immediate.ts";
import { WatchStream } from "./watch-stream.ts";

const run = (ms) => vi.advanceTimersByTimeAsync(ms);

beforeEach(() => {
  vi.useFakeTimers();
  vi.spyOn(immediates, "immediately").mockImplementation((callback) => setImmediate(callback));
  vi.spyOn(immediates, "clearImmediately").mockImplementation(clearImmediate);
});
afterEach(() => void vi.useRealTimers());

/** Returns a lock holder's watch, and its dials from the moment when its session is on another node. */
async function holdersWatch(clusterSessions) {
  const network = new ScriptedNetwork();
  const pool = new EndpointPool(MEMBERS, () => 0);
  pool.learnMembers(MEMBERS);
  pool.pacing.joined({ nodeSessions: clusterSessions / 3, clusterSessions }, 10_000, 0.5);
  const holder = { wantsStream: true, isAwaited: false, opened: () => undefined, lost: () => undefined };
  const connections = new Connections(pool);
  const stream = new WatchStream(
    { connections, options: resolveOptions({}), served: () => undefined },
    false,
    holder,
  );
  stream.update();
  await run(10);
  stream.markServed();
  network.dials.length = 0;
  pool.setSession({ endpoint: MEMBERS[2], isLeader: false });
  return { connections, dials: network.dials, holder, network, pool, stream };
}

it.each([3, 3_000])(
  "among %i sessions, a holder's watch follows its session without a dial",
  async (sessions) => {
    const { connections, dials, pool, stream } = await holdersWatch(sessions);
    connections.get(MEMBERS[2], traffic.hellos);
    await run(10);
    dials.length = 0;
    pool.notify("failover");
    await run(50);
    expect([stream.endpoint, dials]).toEqual([MEMBERS[2], []]);
  },
);

it.each([
  ["a lock waiter's", false, true],
  ["a holder's", false, false],
  ["the application's", true, true],
])(
  "watches report the errors of the session's search, and wait for it: %s",
  async (_, isForApplication, isAwaited) => {
    const { dials } = new ScriptedNetwork();
    const connections = new Connections(new EndpointPool(MEMBERS, () => 0));
    const user = { wantsStream: true, isAwaited, opened: () => undefined, unserved: vi.fn() };
    const stream = new WatchStream({ connections, options: resolveOptions({}) }, isForApplication, user);
    const error = new NoQuorum("no leader");
    connections.sessionSearch.started();
    stream.update();
    connections.sessionSearch.failed(error);
    await run(5_000);
    expect([dials, user.unserved.mock.calls]).toEqual([[], [[error]]]);
    connections.sessionSearch.ended();
    expect(dials).toHaveLength(1);
    await run(10);
    expect(stream.isOpen).toBe(true);
  },
);

it.each([
  ["at once if that has shown a quorum since the failure", true, MEMBERS[2]],
  ["only after a ping otherwise", false, MEMBERS[0]],
])("a holder's watch moves to its session's node %s", async (_, hasShownQuorum, expected) => {
  const { connections, network, pool, stream } = await holdersWatch(3);
  const sessionConnection = connections.get(MEMBERS[2], traffic.hellos);
  await run(10);
  pool.suspect(stream.endpoint, performance.now());
  await run(10);
  sessionConnection.served(hasShownQuorum ? "quorum" : "response");
  // A ping now takes a second.
  network.dialMs = 1_000;
  pool.notify("failover");
  await run(50);
  expect(stream.endpoint).toBe(expected);
});

it.each([
  ["is rejected at once", 0, false, 600],
  ["is rejected after 400 ms", 400, false, 200],
  ["is rejected after a second", 1_000, false, 0],
  ["breaks after it has served", 1_000, true, 900],
])("a watch that %s waits for the rest of its backoff", async (_, openMs, hasServed, pauseMs) => {
  vi.spyOn(Math, "random").mockReturnValue(0.9);
  const { dials } = new ScriptedNetwork();
  const pool = new EndpointPool(MEMBERS, () => 0);
  const options = resolveOptions({ backoff: { baseMs: 1_000 } });
  const user = { wantsStream: true, isAwaited: true, opened: () => undefined, lost: () => undefined };
  const stream = new WatchStream(
    { connections: new Connections(pool), options, served: () => undefined },
    true,
    user,
  );
  stream.update();
  while (!stream.isOpen) await run(1);
  if (hasServed) stream.markServed();
  await run(openMs);

  dials.length = 0;
  const endedAtMs = performance.now();
  stream.replace(new Error("no quorum"));
  while (dials.length === 0) await run(1);
  expect(performance.now() - endedAtMs).toBeCloseTo(pauseMs, -1);
});

it("reports its watches as unserved when their node falls silent, although the stream stays open", async () => {
  const { holder, network, stream } = await holdersWatch(3);
  holder.unserved = vi.fn();
  network.healthOf = () => "hung";
  stream.send({ case: "create", value: create(WatchCreateSchema, { watchId: 1n, heartbeats: true }) });
  await run(5_000);
  expect(stream.isOpen).toBe(true);
  expect(holder.unserved).toHaveBeenCalled();
});
