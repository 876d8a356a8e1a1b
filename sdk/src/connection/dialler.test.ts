import { EventEmitter } from "node:events";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { ScriptedNetwork } from "../../test-support/scripted-network.ts";
import { EndpointPool } from "../endpoints/endpoint-pool.ts";
import { KeepAlives } from "../lease/keep-alives.ts";
import { hedgeDelayMsOf } from "../lease/lease-keeper.ts";
import * as immediates from "../process/immediate.ts";
import { Connections } from "./connections.ts";
import { Dialler } from "./dialler.ts";
import { traffic } from "./traffic.ts";

const run = (ms) => vi.advanceTimersByTimeAsync(ms);
const always = () => true;
const never = () => false;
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
  const search = (needsPing, hedgeDelayMs) => {
    const sent = [];
    new Dialler(connections, {
      traffic: traffic.smallCalls,
      needsPing,
      targets: () => given,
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
  const sent = search(always);
  await run(500);
  expect(sent.map(({ dial }) => dial.address)).toEqual([NODES[2]]);
});

it("sends one ping for all the searches that wait for a node", async () => {
  const { search, connect } = client();
  const pings = dropPackets((await connect())[0]);
  const searches = Array.from({ length: 100 }, () => search(always));
  await run(300);
  expect(searches.flat()).toHaveLength(100);
  expect(pings).toHaveBeenCalledTimes(1);
});

it("pings a connection before a mutation if a call has failed since its last response", async () => {
  const { pool, search, connect } = client();
  const kept = await connect();
  for (const each of kept) each.served("quorum");
  await run(5_000);
  dropPackets(kept[0]);
  pool.failed(NODES[4], performance.now());
  const sent = search(({ state }) => state !== "proven");
  await run(300);
  expect(sent).toEqual([kept[1]]);
});

it.each([1, 5_000])(
  "does not dial a slow node again because its other address refuses (dial: %i ms)",
  async (dialMs) => {
    const { network, search } = client(["node:1"], []);
    network.dialMs = dialMs;
    network.addressesOf = () => NODES.slice(0, 2);
    network.healthOf = (address) => (address === NODES[0] ? "down" : "healthy");
    search(never, 200);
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

it.each([
  ["a balancer", "10.0.0.9:1"],
  ["a node", NODES[0]],
])("sends a slow request to %s only once on each connection", async (_, endpoint) => {
  const sent = client([endpoint]).search(never, 200);
  await run(5_000);
  expect(sent).not.toEqual([]);
  expect(new Set(sent).size).toBe(sent.length);
});

it.each([1, 3, 5])(
  "dials in time for a lease of 10 s when a NAT has forgotten all of %i nodes",
  async (count) => {
    const nodes = NODES.slice(0, count);
    const { network, connections, connect } = client(nodes, nodes);
    for (const kept of await connect()) dropPackets(kept);
    const keepAlives = new KeepAlives(connections, { baseMs: 20, maxMs: 1_000 });
    keepAlives.renew(7, { timeoutMs: 6_666, hedgeDelayMs: hedgeDelayMsOf(10_000) }).catch(() => undefined);
    // A third of the TTL precedes the renewal, and a sixth is left for the dial.
    await run(5_000);
    expect(network.dials.length).toBeGreaterThan(count);
  },
);

it("dials an only address that hangs again after a second, and then at most doubles the interval", async () => {
  const { network, search } = client(["10.0.0.9:1"], []);
  network.dialMs = 19_000;
  search(never, 200);
  const counts = [];
  for (const ms of [1_100, 2_200, 4_400]) {
    await run(ms);
    counts.push(network.dials.length);
  }
  expect(counts).toEqual([2, 3, 4]);
});

it("gives each of several unreachable members the usual head start", async () => {
  const { network, search } = client();
  network.healthOf = (address) => (address === NODES[4] ? "healthy" : "dark");
  const sent = search(never, 200);
  await run(900);
  expect(sent.map(({ endpoint }) => endpoint)).toEqual([NODES[4]]);
});

it("does not wait for a dial that has had its head start in an earlier search", async () => {
  const { network, search } = client();
  network.healthOf = (address) => (address === NODES[4] ? "healthy" : "dark");
  search(never, 200);
  await run(900);
  const sent = search(never, 200);
  await run(50);
  expect(sent.map(({ endpoint }) => endpoint)).toEqual([NODES[4]]);
});

it("cancels an unwanted ping at once if it has had the usual wait, however patient the client is", async () => {
  const { pool, connect } = client();
  const [connection] = await connect();
  dropPackets(connection);
  vi.spyOn(pool.patience, "factor", "get").mockReturnValue(8);
  connection.hold(traffic.smallCalls);
  const pinged = connection.ping();
  await run(1_000);
  connection.release(traffic.smallCalls);
  const outcome = Promise.race([pinged, new Promise((resolve) => setTimeout(resolve, 50, "pending"))]);
  await run(50);
  expect(await outcome).not.toBe("pending");
});
