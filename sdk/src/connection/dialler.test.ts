import { EventEmitter } from "node:events";
import { Metadata } from "@grpc/grpc-js";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { ScriptedNetwork } from "../../test-support/scripted-network.js";
import { EndpointPool } from "../endpoints/endpoint-pool.js";
import { KeepAliveCalls } from "../lease/keep-alive-calls.js";
import { KeepAlives } from "../lease/keep-alives.js";
import * as immediates from "../process/immediate.js";
import { Connection } from "./connection.js";
import { ConnectionHealth } from "./connection-health.js";
import { Connections } from "./connections.js";
import { Dialler } from "./dialler.js";
import { traffic } from "./traffic.js";

const run = (ms) => vi.advanceTimersByTimeAsync(ms);
const NODES = [1, 2, 3, 4, 5].map((n) => `10.0.0.${n}:1`);

beforeEach(() => {
  vi.useFakeTimers();
  vi.spyOn(Math, "random").mockReturnValue(0.5);
  vi.spyOn(immediates, "immediately").mockImplementation((callback) => setImmediate(callback));
  vi.spyOn(immediates, "clearImmediately").mockImplementation(clearImmediate);
});
afterEach(() => void vi.clearAllTimers().useRealTimers());

function client(given = NODES, members = NODES) {
  const network = new ScriptedNetwork();
  const pool = new EndpointPool(given, () => 0, false);
  pool.learnMembers(members);
  const connections = new Connections(pool);
  /** Returns the connections that get the request, which has no response. */
  const search = (evidence, hedgeDelayMs, ownTraffic = traffic.smallCalls) => {
    const sent = [];
    new Dialler(connections, {
      traffic: ownTraffic,
      evidence: () => (typeof evidence === "function" ? evidence(sent) : evidence),
      targets: () => given,
      headStartMs: () => 200,
      seeksNearest: () => false,
      send: (connection) => new Promise(() => sent.push(connection)),
      hedgeDelayMs: () => hedgeDelayMs,
      pauseMs: () => 0,
      onError: () => undefined,
    }).start();
    return sent;
  };
  const connect = async () => {
    const kept = given.map((each) => connections.get(each, traffic.smallCalls));
    await run(10);
    return kept;
  };
  return { network, pool, connections, search, connect };
}

const unansweredCall = () => Object.assign(new EventEmitter(), { cancel: () => undefined });

function dropPackets({ channel }) {
  return vi.spyOn(channel, "makeUnaryRequest").mockImplementation(unansweredCall);
}

it.each([
  ["the members", NODES, NODES],
  ["a name's addresses, before the members are known", ["nodes:1"], []],
])("passes two nodes without a quorum in half a second, among %s", async (_, given, members) => {
  const { network, search } = client(given, members);
  network.addressesOf = (endpoint) => (endpoint === "nodes:1" ? NODES : [endpoint]);
  network.healthOf = (address) => (NODES.indexOf(address) < 2 ? "partitioned" : "healthy");
  const sent = search("quorum");
  await run(500);
  expect(sent.map(({ dial }) => dial.address)).toEqual([NODES[2]]);
});

it("sends one ping for all the searches that wait for a node", async () => {
  const { search, connect } = client();
  const pings = dropPackets((await connect())[0]);
  const searches = Array.from({ length: 100 }, () => search("quorum"));
  await run(300);
  expect(searches.flat()).toHaveLength(100);
  expect(pings).toHaveBeenCalledTimes(1);
});

it("dials after one head start when a NAT has forgotten five connections", async () => {
  const { pool, search, connect } = client();
  const kept = await connect();
  await run(5_000);
  for (const each of kept) dropPackets(each);
  pool.suspect(NODES[4], performance.now());
  kept[4].markSilent();
  const sent = search("none");
  await run(250);
  expect(sent).toHaveLength(1);
  expect(kept).not.toContain(sent[0]);
});

it("checks a connection before a mutation if a call has failed since its last response", async () => {
  const { pool, search, connect } = client();
  const kept = await connect();
  for (const each of kept) each.responded();
  await run(5_000);
  dropPackets(kept[0]);
  pool.failed(NODES[4], performance.now());
  const sent = search("response");
  await run(300);
  expect(sent).toEqual([kept[1]]);
});

it.each([
  ["a balancer", "10.0.0.9:1", 2],
  ["a node", NODES[0], 1],
])("sends a slow request to %s (%s) %i times on one connection", async (_, endpoint, count) => {
  const sent = client([endpoint]).search("none", 200);
  await run(2_000);
  expect(sent.filter((each) => each === sent[0])).toHaveLength(count);
});

it.each([1, 5_000])(
  "does not dial a slow node again because its other address refuses (dial: %i ms)",
  async (dialMs) => {
    const { network, search } = client(["node:1"], []);
    network.dialMs = dialMs;
    network.addressesOf = () => NODES.slice(0, 2);
    network.healthOf = (address) => (address === NODES[0] ? "down" : "healthy");
    search("none", 200);
    await run(900);
    expect(network.dials).toEqual(NODES.slice(0, 2));
  },
);

it("gives each further node only a head start once a renewal has met a silent one", async () => {
  const { network, connections } = client();
  network.healthOf = (address) => (address === NODES[0] ? "hung" : "healthy");
  const keepAlives = new KeepAlives(connections, { baseMs: 20, maxMs: 1_000 });
  keepAlives.renew(7, { timeoutMs: 10_000, hedgeDelayMs: 2_000 }).catch(() => undefined);
  await run(900);
  expect(network.dials).toHaveLength(1);
  await run(400);
  expect(network.dials).toHaveLength(3);
});

it.each([0, 60])(
  "dials in time for a lease of one second when a NAT has forgotten the only connection, at %i ms",
  async (roundTripMs) => {
    const { network, connections, connect } = client([NODES[0]], [NODES[0]]);
    network.roundTripMs = roundTripMs;
    const [kept] = await connect();
    await run(2 * roundTripMs);
    expect(kept.roundTripMs).toBe(roundTripMs);
    dropPackets(kept);
    const keepAlives = new KeepAlives(connections, { baseMs: 20, maxMs: 1_000 });
    keepAlives.renew(7, { timeoutMs: 666, hedgeDelayMs: 166 }).catch(() => undefined);
    // The dial and the renewal need three round trips of the time that the lease has left.
    await run(Math.min(550, 666 - 3 * roundTripMs));
    expect(network.dials).toHaveLength(2);
  },
);

describe.each([
  ["a lease's renewal", false, 2 * 333],
  ["the hedge of a session's keepalive", true, 333],
])("%s that is overdue, with a TTL of two seconds", (_, isHedge, dialledByMs) => {
  const three = NODES.slice(0, 3);
  const renew = (connections) =>
    new KeepAliveCalls(connections, { baseMs: 20, maxMs: 1_000 }, undefined).renew(7n, {
      hedgeDelayMs: 333,
      isLasting: true,
      isHedge,
      onError: () => undefined,
      onResult: () => undefined,
    });

  it("dials in time when a NAT has forgotten the connections to all nodes", async () => {
    const { network, connections, connect } = client(three, three);
    for (const kept of await connect()) dropPackets(kept);
    renew(connections);
    // A third of the TTL precedes the renewal, and the last third is for a distant node's round trips.
    await run(dialledByMs + 100);
    expect(network.dials.length).toBeGreaterThan(3);
  });

  it("does not wait for the check of a node that is too distant for it", async () => {
    const { network, connections, connect } = client(three, three);
    network.roundTripMs = 450;
    const kept = await connect();
    await run(1_000);
    const [, second] = kept.map(dropPackets);
    renew(connections);
    await run(400);
    expect(second.mock.calls.map(([path]) => path)).toEqual([expect.stringMatching(/KeepAlive$/)]);
  });

  it("dials no node that responds to its check", async () => {
    const { network, connections, connect } = client(three, three);
    for (const { channel } of await connect()) {
      const send = channel.makeUnaryRequest.bind(channel);
      dropPackets({ channel }).mockImplementation((path, ...rest) =>
        path.endsWith("/Ping") ? send(path, ...rest) : unansweredCall(),
      );
    }
    renew(connections);
    await run(900);
    expect(network.dials).toHaveLength(3);
  });
});

it.each([
  ["an unknown address", [], false, 3],
  ["an unknown address, beside a session's stream", [], true, 1],
  ["one node", [NODES[0]], false, 1],
])(
  "repeats an overdue renewal only if that may reach another node: %s",
  async (_, members, isHedge, count) => {
    const { connections, connect } = client([NODES[0]], members);
    const [{ channel }] = await connect();
    const requests = vi.spyOn(channel, "makeUnaryRequest");
    new KeepAliveCalls(connections, { baseMs: 20, maxMs: 1_000 }, undefined).renew(7n, {
      hedgeDelayMs: 333,
      isLasting: true,
      isHedge,
      onError: () => undefined,
      onResult: () => undefined,
    });
    await run(700);
    expect(requests.mock.calls.filter(([path]) => path.endsWith("/KeepAlive"))).toHaveLength(count);
  },
);

it("repeats a slow request at a balancer only once that connection has confirmed a quorum", async () => {
  const { network, search } = client(["10.0.0.9:1"]);
  network.healthOf = () => "partitioned";
  const sent = search((earlier) => (earlier.length > 0 ? "quorum" : "none"), 1_500);
  await run(3_000);
  expect(sent).toHaveLength(1);
});

describe.each([
  ["advertised", NODES],
  ["not advertised", ["10.0.1.1:1", "10.0.1.2:1"]],
])("behind nginx, whose ports are %s", (_, members) => {
  async function failingClient(server = "nginx/1.22.1") {
    const parts = client(NODES.slice(0, 3), members);
    const kept = await parts.connect();
    for (const each of kept) {
      each.receivedHeaders(Metadata.fromHttp2Headers({ server }));
      each.served(true);
    }
    parts.connections.disturbed();
    return { ...parts, kept };
  }

  it("sends no hedge while nginx is too busy to accept a connection", async () => {
    const { network, search, kept } = await failingClient();
    network.dialMs = 10_000;
    const sent = search("none", 200);
    await run(5_000);
    expect(sent.map((each) => kept.indexOf(each))).toEqual([0]);
  });

  it("hedges on new connections, which replace the kept ones", async () => {
    const { search, kept } = await failingClient();
    const sent = search("none", 200);
    await run(450);
    expect(sent.map((each) => kept.indexOf(each))).toEqual([0, -1, -1]);
    expect(kept.map((each) => each.closed.aborted)).toEqual([false, true, true]);
  });

  it.each(["working", "doubted"])("renews a lease on a %s connection if a dial stalls", async (state) => {
    const { network, connections, kept } = await failingClient();
    if (state === "doubted") kept[0].markSilent();
    network.dialMs = 10_000;
    const dialled = connections.get(NODES[0], traffic.hedgedRenewals);
    const attempts = new Map([[dialled, { sinceMs: performance.now() }]]);
    const searchFor = async (ms) => {
      for (let spentMs = 0; spentMs < ms; spentMs += 100) {
        await run(100);
        const found = connections.get(NODES[0], traffic.hedgedRenewals, { attempts });
        if (found !== undefined) attempts.set(found, { sinceMs: performance.now() });
      }
    };
    await searchFor(500);
    expect(attempts.has(kept[0])).toBe(false);
    await searchFor(1_000);
    expect(attempts.has(kept[0])).toBe(true);
  });

  it.each([
    ["a session without a stream bypasses", false],
    ["a session that still has its stream waits for", true],
  ])("%s a dial that stalls", async (_, hasStream) => {
    const { network, connections, kept } = await failingClient();
    network.dialMs = 10_000;
    kept[0].hold({ kind: "watches", delays: () => true });
    const attempts = new Map([[connections.get(NODES[0], traffic.hellos), { sinceMs: performance.now() }]]);
    await run(1_500);
    const tried = { attempts, leaving: hasStream ? kept[1] : undefined };
    expect(connections.get(NODES[0], traffic.hellos, tried) === kept[0]).toBe(!hasStream);
  });

  it.each([
    ["a hello", traffic.hellos, undefined, 10_000, 2_500],
    ["a hello", traffic.hellos, undefined, 60_000, 3_000],
    ["a hello", traffic.hellos, undefined, 2_000, 1_000],
    ["the renewal of a 6 s lease", traffic.hedgedRenewals, 1_000, 10_000, 1_500],
  ])("keeps %s in the accept queue while its TTL allows (%#)", async (_, kind, waitMaxMs, ttlMs, waitMs) => {
    const { network, pool, connections, kept } = await failingClient();
    pool.pacing.joined({ nodeSessions: 1, clusterSessions: 1 }, ttlMs, 0);
    network.dialMs = 10_000;
    const dialled = connections.get(NODES[0], traffic.hedgedRenewals);
    const tried = { attempts: new Map([[dialled, { sinceMs: performance.now() }]]), waitMaxMs };
    await run(waitMs - 100);
    expect(connections.get(NODES[0], kind, tried) === kept[0]).toBe(false);
    await run(200);
    expect(connections.get(NODES[0], kind, tried) === kept[0]).toBe(true);
  });

  it("does not hedge on a connection that an earlier failover has left unused", async () => {
    const { connections } = await failingClient();
    const leftOver = connections.get(NODES[0], traffic.hedgedRenewals);
    await run(500);
    expect(connections.get(NODES[0], traffic.hedgedRenewals) === leftOver).toBe(true);
    await run(5_000);
    expect(connections.get(NODES[0], traffic.hedgedRenewals).isEstablished).toBe(false);
    await run(10);
    expect(leftOver.closed.aborted).toBe(true);
  });

  it("stops assuming nginx when a response comes without its header", async () => {
    const { connections } = await failingClient();
    const direct = connections.get(NODES[0], traffic.hedgedRenewals);
    await run(5_000);
    direct.receivedHeaders(new Metadata());
    expect(connections.get(NODES[0], traffic.hedgedRenewals) === direct).toBe(true);
  });

  it("sends hellos without pings in a long outage, and dials again if they are slow", async () => {
    const { network, pool, connections, search } = await failingClient();
    // These dials use up the client's surplus.
    for (let hedge = 0; hedge < 5; hedge++) {
      const connection = connections.get(NODES[0], traffic.hedgedRenewals);
      await run(10);
      connection.receivedHeaders(Metadata.fromHttp2Headers({ server: "nginx" }));
      connection.served(true);
    }
    await run(100);
    pool.failed(NODES[2], performance.now());
    const checks = vi.spyOn(Connection.prototype, "check");
    const sent = search("none", 200, traffic.hellos);
    await run(450);
    expect([sent.length, network.dials.length]).toEqual([3, 8]);
    await run(3_000);
    expect(network.dials.length).toBeGreaterThan(8);
    expect(checks).not.toHaveBeenCalled();
  });

  it("checks the connections for a lease that only calls renew", async () => {
    const { network, connections, kept } = await failingClient();
    const pings = dropPackets(kept[1]);
    connections.checkAll(traffic.hedgedRenewals, 200);
    expect(pings).not.toHaveBeenCalled();
    connections.checkAll(traffic.renewals, 200);
    expect(pings).toHaveBeenCalledOnce();
    expect(network.dials).toHaveLength(3);
  });

  it("surveys the nodes only 30 s after a failure", async () => {
    const { pool, connections, kept } = await failingClient();
    const health = new ConnectionHealth(kept[0], connections, { isWaiting: () => false });
    const pings = dropPackets(kept[0]);
    pool.failed(NODES[1], performance.now());
    await run(29_000);
    health.markServing();
    expect(pings).not.toHaveBeenCalled();
    await run(2_000);
    health.markServing();
    expect(pings).toHaveBeenCalled();
  });

  it("hedges on the kept connections if dials are refused", async () => {
    const { network, search, kept } = await failingClient();
    network.addressesOf = () => ["10.0.0.9:1"];
    network.healthOf = (address) => (address === "10.0.0.9:1" ? "down" : "healthy");
    const sent = search("none", 200);
    await run(900);
    expect(sent.map((each) => kept.indexOf(each))).toEqual([0, 1, 2]);
  });

  it("returns to the kept connections after a burst of dials", async () => {
    const { network, connections } = await failingClient();
    for (let hedge = 0; hedge < 30; hedge++) {
      const connection = connections.get(NODES[0], traffic.hedgedRenewals);
      await run(500);
      connection.receivedHeaders(Metadata.fromHttp2Headers({ server: "nginx" }));
      connection.served(true);
    }
    expect(network.dials).toHaveLength(8);
  });

  it("dials for a renewal only if it repeats a keepalive of the session's stream", async () => {
    const { connections, kept } = await failingClient();
    expect(connections.get(NODES[0], traffic.renewals) === kept[0]).toBe(true);
    expect(connections.get(NODES[0], traffic.hedgedRenewals).isEstablished).toBe(false);
  });

  it("hedges on the kept connections of another proxy", async () => {
    const { search, kept } = await failingClient("envoy");
    const sent = search("none", 200);
    await run(450);
    expect(sent.map((each) => kept.indexOf(each))).toEqual([0, 1, 2]);
  });
});
