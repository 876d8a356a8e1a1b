import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { MEMBERS, ScriptedNetwork } from "../../test-support/scripted-network.ts";
import * as channels from "../endpoints/channel.ts";
import { EndpointPool } from "../endpoints/endpoint-pool.ts";
import { NoQuorum, Unavailable } from "../errors/quorate-error.ts";
import { Connections } from "./connections.ts";
import { traffic } from "./traffic.ts";

const run = (ms) => vi.advanceTimersByTimeAsync(ms);
const [NODE] = MEMBERS;
const BALANCER = "10.0.0.9:1";

beforeEach(() => {
  vi.useFakeTimers();
  vi.spyOn(Math, "random").mockReturnValue(0.5);
});
afterEach(() => void vi.clearAllTimers().useRealTimers());

function owner(given = MEMBERS, learnsEndpoints = true) {
  const network = new ScriptedNetwork();
  const pool = new EndpointPool(given, () => 0, learnsEndpoints);
  pool.learnMembers(MEMBERS);
  const connections = new Connections(pool);
  const get = (endpoint, user = traffic.smallCalls) => connections.get(endpoint, user);
  return { network, connections, get };
}

async function repeat(forMs, everyMs, step) {
  for (let ms = 0; ms < forMs; ms += everyMs) {
    step();
    await run(everyMs);
  }
}

describe("dials", () => {
  it("gives a node one handshake, however many users wait and however long it takes", async () => {
    const { network, get } = owner();
    network.dialMs = 19_000;
    await repeat(19_000, 100, () => Object.values(traffic).map((user) => get(NODE, user)));
    await run(1_000);
    expect([network.dials, get(NODE).isReady]).toEqual([[NODE], true]);
  });

  it("finishes a handshake that nobody waits for, but drops an unaccepted TCP connection", async () => {
    const { network, connections, get } = owner();
    network.dialMs = 5_000;
    network.healthOf = (endpoint) => (endpoint === NODE ? "healthy" : "dark");
    const [accepted, unaccepted] = MEMBERS.map((each) => get(each));
    connections.dropUnaccepted([accepted, unaccepted]);
    expect(unaccepted.closed.aborted).toBe(true);
    await run(6_000);
    expect(accepted.isReady).toBe(true);
  });

  it.each([
    [NODE, 1, 1],
    [BALANCER, 15, 25],
  ])("dials %s %i to %i times in a minute without a quorum", async (endpoint, min, max) => {
    const { network, get } = owner([endpoint]);
    await repeat(60_000, 50, () => {
      const connection = get(endpoint);
      if (!connection.isReady) return;
      // A node without a quorum still serves some reads, during which another user searches.
      connection.served("response");
      get(endpoint, traffic.renewals);
      connection.rejected(new NoQuorum("no leader"));
    });
    expect(network.dials.length).toBeGreaterThanOrEqual(min);
    expect(network.dials.length).toBeLessThanOrEqual(max);
  });

  it.each([
    { step: "request", headStartMs: 200, waitMs: 1_000 },
    { step: "request", headStartMs: 800, waitMs: 1_000 },
    { step: "request", headStartMs: 3_200, waitMs: 3_200 },
    { step: "handshake", headStartMs: 200, waitMs: 1_800 },
    { step: "handshake", headStartMs: 800, waitMs: 1_800 },
  ])(
    "dials a balancer at 400 ms again after $waitMs ms, if a $step with a head start of $headStartMs ms hangs",
    async ({ step, headStartMs, waitMs }) => {
      const { network, connections, get } = owner([BALANCER]);
      Object.assign(network, { roundTripMs: 400, dialMs: step === "request" ? 1_200 : 19_000 });
      const connection = get(BALANCER);
      if (step === "request") await run(5_000);
      const attempts = new Map([[connection, { sinceMs: performance.now(), waits: { headStartMs } }]]);
      await run(waitMs - 10);
      connections.get(BALANCER, traffic.smallCalls, { attempts });
      await run(20);
      expect(network.dials).toHaveLength(1);
      connections.get(BALANCER, traffic.smallCalls, { attempts });
      await run(1);
      expect(network.dials).toHaveLength(2);
    },
  );

  it("dials a silent node again although it has a second, unused connection", async () => {
    const { network, connections, get } = owner();
    const first = get(NODE, traffic.applicationWatches);
    first.hold(traffic.applicationWatches);
    await run(10);
    const second = get(NODE, traffic.hellos);
    await run(1_000);
    first.release(traffic.applicationWatches);
    second.markSilent();
    connections.markNodeSilent(NODE, performance.now() - 500);
    expect([first, second]).not.toContain(get(NODE, traffic.hellos));
    await run(10);
    expect(network.dials).toHaveLength(3);
  });

  it("does not dial again for a renewal that a call has joined", async () => {
    const { network, connections, get } = owner();
    const connection = get(NODE, traffic.renewals);
    await run(10);
    connection.hold(traffic.renewals);
    connection.hold(traffic.smallCalls);
    const tried = {
      attempts: new Map([
        [connection, { sinceMs: performance.now(), waits: { headStartMs: 200, redialMs: 1_000 } }],
      ]),
    };
    connections.get(NODE, traffic.renewals, tried);
    expect(network.dials).toHaveLength(1);
  });

  it("keeps a call off the dial of a renewal, since both would be sent together", async () => {
    const { get } = owner();
    const connection = get(NODE, traffic.renewals);
    connection.hold(traffic.renewals);
    expect(get(NODE) === connection).toBe(false);
    await run(10);
    expect(get(NODE) === connection).toBe(true);
  });

  it("does not renew a lease behind a pending call, whose response may be large", async () => {
    const { get } = owner();
    const callConnection = get(NODE, traffic.smallCalls);
    await run(1_000);
    callConnection.served("quorum");
    expect(get(NODE, traffic.renewals) === callConnection).toBe(true);
    callConnection.hold(traffic.smallCalls);
    expect(get(NODE, traffic.renewals) === callConnection).toBe(false);
  });

  it("sends a call behind a pending renewal, without a dial", async () => {
    const { get } = owner();
    const renewalConnection = get(NODE, traffic.renewals);
    await run(1_000);
    renewalConnection.served("quorum");
    renewalConnection.hold(traffic.renewals);
    expect(get(NODE, traffic.smallCalls) === renewalConnection).toBe(true);
  });

  it.each([
    ["fails", async () => new Unavailable("refused")],
    ["hangs", () => new Promise(() => undefined)],
  ])("renews a lease behind a pending call if a new connection %s", async (_, handshake) => {
    const { get } = owner();
    const callConnection = get(NODE, traffic.smallCalls);
    await run(1_000);
    callConnection.served("quorum");
    callConnection.hold(traffic.smallCalls);
    vi.spyOn(channels, "channelReady").mockImplementation(handshake);
    get(NODE, traffic.renewals);
    await run(1_000);
    expect(get(NODE, traffic.renewals) === callConnection).toBe(true);
  });

  it("dials a healthy node while the handshakes of another keep failing", async () => {
    const { network, get } = owner();
    network.healthOf = (endpoint) => (endpoint === NODE ? "down" : "healthy");
    vi.spyOn(channels, "receivedBytes").mockReturnValue(1_000);
    await repeat(10_000, 50, () => get(NODE));
    expect(network.dials.length).toBeLessThan(20);
    get(MEMBERS[1]);
    expect(network.dials.at(-1)).toBe(MEMBERS[1]);
  });

  it("starts each incident without the backoff of the last", async () => {
    const { get } = owner([BALANCER]);
    for (let incident = 0; incident < 10; incident++) {
      const rejected = get(BALANCER);
      await run(150);
      rejected.rejected(new NoQuorum("no leader"));
      const next = get(BALANCER);
      expect(next).not.toBe(rejected);
      await run(5);
      next.served("quorum");
      next.retire();
    }
  });

  it("forgets the backoff once the client is quiet, even if its connection fails later", async () => {
    const { connections, get } = owner([BALANCER]);
    await repeat(10_000, 50, () => {
      if (get(BALANCER).isReady) get(BALANCER).rejected(new NoQuorum("no leader"));
    });
    const recovered = get(BALANCER);
    recovered.hold(traffic.smallCalls);
    recovered.served("quorum");
    connections.pool.learnMembers([NODE]);
    await repeat(4_000, 500, () => connections.served(recovered, performance.now()));
    recovered.markSilent();
    const first = get(BALANCER);
    await run(300);
    first.rejected(new NoQuorum("no leader"));
    expect([recovered, first]).not.toContain(get(BALANCER));
  });

  it("counts each address of a name towards the rate of refused dials", async () => {
    const { network, get } = owner(["nodes:1"]);
    network.addressesOf = () => MEMBERS;
    network.healthOf = () => "down";
    await repeat(3_000, 10, () => get("nodes:1"));
    expect(network.dials.length).toBeGreaterThan(30);
    expect(network.dials.length).toBeLessThanOrEqual(60);
  });

  it("shares the rate of refused dials among users that cannot share a connection", async () => {
    const { network, get } = owner([BALANCER]);
    network.healthOf = () => "down";
    await repeat(3_000, 10, () => {
      for (const user of [traffic.applicationWatches, traffic.smallCalls]) get(BALANCER, user)?.hold?.(user);
    });
    expect(network.dials.length).toBeLessThanOrEqual(61);
  });

  it("allows no burst of dials beside a rejected connection that the user cannot share", async () => {
    const { network, get } = owner([BALANCER]);
    await repeat(2_000, 50, () => {
      const connection = get(BALANCER, traffic.applicationWatches);
      if (!connection?.isReady) return;
      connection.rejected(new NoQuorum("no leader"));
      connection.hold(traffic.smallCalls);
    });
    expect(network.dials.length).toBeLessThanOrEqual(5);
  });

  it("dials an only address again within the search's own wait, however patient the client is", async () => {
    const { network, connections, get } = owner([BALANCER], false);
    network.dialMs = 19_000;
    get(BALANCER);
    await run(1_100);
    const attempt = { sinceMs: performance.now(), waits: { headStartMs: 1_500, redialMs: 1_500 } };
    const attempts = new Map([[get(BALANCER), attempt]]);
    vi.spyOn(connections.pool.patience, "factor", "get").mockReturnValue(32);
    await run(1_600);
    connections.get(BALANCER, traffic.smallCalls, { attempts });
    expect(network.dials).toHaveLength(3);
  });

  it("does not take a retransmitted SYN for distance", async () => {
    const { network, get } = owner();
    Object.assign(network, { roundTripMs: 1_002, dialMs: 1_005 });
    const connection = get(NODE);
    await run(1_010);
    expect(connection.roundTripMs).toBe(3);
  });

  it.each([true, false])(
    "replaces served connections as often as a proxy closes them (quorum: %s)",
    async (showsQuorum) => {
      const { get } = owner([BALANCER]);
      for (let count = 0; count < 100; count++) {
        const connection = get(BALANCER);
        await run(5);
        expect(connection.isReady).toBe(true);
        connection.served(showsQuorum ? "quorum" : "response");
        vi.spyOn(connection, "isReady", "get").mockReturnValue(false);
        connection.rejected(new Unavailable("the connection was lost"));
      }
    },
  );

  it("dials at once after an application's fake timers have set the clock back", async () => {
    const { network, get } = owner();
    await run(3_600_000);
    network.healthOf = () => "down";
    get(NODE);
    await run(5);
    vi.spyOn(performance, "now").mockReturnValue(0);
    get(NODE);
    expect(network.dials).toHaveLength(2);
  });
});

describe("the spare", () => {
  async function served(...given) {
    const parts = owner(...given);
    const used = parts.get(parts.connections.pool.given[0]);
    used.hold(traffic.smallCalls);
    await run(5);
    const serve = (ms) => repeat(ms, 500, () => parts.connections.served(used, performance.now()));
    return { ...parts, used, serve };
  }

  it("is opened to another node after two quiet seconds, kept, and replaced when it is lost", async () => {
    const { network, serve } = await served();
    await serve(2_000);
    expect(network.dials).toEqual([NODE]);
    await serve(120_000);
    expect(network.dials).toHaveLength(2);
    network.healthOf = (endpoint) => (endpoint === network.dials[1] ? "down" : "healthy");
    await serve(10_000);
    expect([new Set(network.dials).size, network.open.size]).toEqual([3, 2]);
  });

  it("is not opened while failures continue", async () => {
    const { network, connections, serve } = await served();
    for (let count = 0; count < 10; count++) {
      connections.disturbed();
      await serve(1_500);
    }
    expect(network.dials).toEqual([NODE]);
  });

  it.each([
    [BALANCER, 2],
    [NODE, 1],
  ])("leaves a client that uses only %s with %i connections", async (endpoint, count) => {
    const { network, serve } = await served([endpoint], false);
    await serve(120_000);
    expect([network.dials.length, network.open.size]).toEqual([count, count]);
  });

  it("is tried ever more rarely if the other nodes are unreachable", async () => {
    const { network, serve } = await served();
    network.healthOf = (endpoint) => (endpoint === NODE ? "healthy" : "down");
    await serve(600_000);
    expect(network.dials.length).toBeLessThanOrEqual(12);
  });

  it("is the only unused connection that stays open", async () => {
    const { network, get, serve } = await served();
    for (const endpoint of MEMBERS) get(endpoint, traffic.hellos);
    await serve(40_000);
    expect([network.dials.length, network.open.size]).toEqual([3, 2]);
  });
});

it("stops waiting for a held ping once its node serves the session, since the node may have lost power", async () => {
  const { network, connections, get } = owner();
  network.healthOf = () => "partitioned";
  const [same, other] = MEMBERS.map((endpoint) => get(endpoint, traffic.applicationWatches));
  await run(10);
  for (const connection of [same, other]) {
    connection.rejected(new NoQuorum("no leader"));
    const calls = vi.spyOn(connection.channel, "makeUnaryRequest");
    void connection.ping();
    await run(0);
    calls.mock.results[0].value.emit("metadata");
  }
  connections.pool.setSession({ endpoint: NODE, isLeader: false });
  await run(2_000 + connections.pool.waits().pingSilenceMs);
  expect([same.state === "silent", other.state === "silent"]).toEqual([true, false]);
});
