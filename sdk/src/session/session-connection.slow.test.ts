import { create } from "@bufbuild/protobuf";
import * as fc from "fast-check";
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { PutRequestSchema } from "#proto";
import { faults, type Health, MEMBERS, ScriptedNetwork } from "../../test-support/scripted-network.ts";
import { Connections } from "../connection/connections.ts";
import { traffic } from "../connection/traffic.ts";
import { EndpointPool } from "../endpoints/endpoint-pool.ts";
import { HistoryChanged } from "../errors/quorate-error.ts";
import { resolveOptions } from "../options/options.ts";
import * as immediates from "../process/immediate.ts";
import { Session } from "./session.ts";

const RUNS = { seed: 1, numRuns: 150 };
const run = (ms: number): Promise<unknown> => vi.advanceTimersByTimeAsync(ms);

beforeEach(() => {
  vi.useFakeTimers();
  vi.spyOn(immediates, "immediately").mockImplementation((callback) => setImmediate(callback));
  vi.spyOn(immediates, "clearImmediately").mockImplementation(clearImmediate);
});
afterEach(() => void vi.useRealTimers());

const setups = fc.record({
  seed: fc.integer({ min: 1, max: 2 ** 30 }),
  sessions: fc.constantFrom<number>(1, 100, 200, 300, 10_000),
  ttlMs: fc.constantFrom(5_000, 10_000, 60_000),
  latencyMs: fc.integer({ min: 1, max: 100 }),
});

/** Opens a session in a cluster of three nodes. */
async function opened(
  { seed = 1, ...setup }: Partial<ScriptedNetwork> & { seed?: number } = {},
  given = MEMBERS,
) {
  vi.clearAllTimers();
  vi.clearAllMocks();
  let state = seed;
  vi.spyOn(Math, "random").mockImplementation(() => {
    state = (state * 48_271) % 2_147_483_647;
    return state / 2_147_483_647;
  });
  const network = Object.assign(new ScriptedNetwork(), setup);
  const options = resolveOptions({ sessionTtlMs: network.ttlMs, onStateChange: () => undefined });
  const newOwner = () => new Connections(new EndpointPool(given, Math.random));
  const open = () => Session.open(newOwner(), options, undefined);
  const connections = newOwner();
  const opening = Session.open(connections, options, undefined);
  await run(network.latencyMs + 20);
  const session = await opening;
  onTestFinished(() => session.abandon(new HistoryChanged("the test has ended")));
  const own = network.current?.endpoint;
  const [other = "", third = ""] = MEMBERS.filter((endpoint) => endpoint !== own);
  const fail = (...health: Health[]): void => {
    network.healthOf = (endpoint) => health[[own, other, third].indexOf(endpoint)] ?? "healthy";
    network.dials.length = 0;
    if (health[0] === "down" || health[0] === "foreign") network.current?.break();
  };
  return { network, connections, session, other, third, fail, open };
}

const fault = fc.constantFrom(...faults);
const replies = fc.oneof(
  fc.constant(undefined),
  fc.record({ heartbeat: fc.record({ noQuorum: fc.boolean(), stalled: fc.boolean() }) }),
  fc.record({
    leaderEndpoint: fc.constantFrom("", ...MEMBERS),
    stopping: fc.constantFrom(false, false, true),
  }),
);
const healths = fc.array(fc.constantFrom<Health>("healthy", ...faults), { minLength: 3, maxLength: 3 });
const scripts = fc.array(fc.tuple(replies, healths, fc.nat(3_000)), { maxLength: 8 });
type Script = typeof scripts extends fc.Arbitrary<infer Value> ? Value : never;

async function play(network: ScriptedNetwork, script: Script): Promise<void> {
  for (const [reply, health, ms] of script) {
    network.healthOf = (endpoint) => health[MEMBERS.indexOf(endpoint)] ?? "down";
    if (reply === undefined) network.current?.break();
    else network.current?.reply(reply);
    await run(ms);
  }
}

it("limits its connections and the rate of its dials for any sequence of faults", async () => {
  const property = fc.property(setups, scripts, async (setup, script) => {
    // In a smaller fleet, keepalives dial too.
    const { network } = await opened({ ...setup, sessions: Math.max(300, setup.sessions) });
    await play(network, script);
    network.dials.length = 0;
    await run(20_000);
    // The limit allows two rounds per second at the maximum backoff, plus the faster rounds before the
    // backoff reaches it.
    expect(network.dials.length).toBeLessThan((2 * 20 + 15) * MEMBERS.length);
    expect(network.open.size).toBeLessThanOrEqual(1 + 4 * MEMBERS.length);
  });
  await fc.assert(property, RUNS);
});

it("does not pause between the dials of an only address, which may each reach another node", async () => {
  const { network, session } = await opened({}, ["service:1"]);
  network.dials.length = 0;
  network.healthOf = (endpoint) =>
    endpoint === "service:1" && network.dials.filter((each) => each === endpoint).length > 5
      ? "healthy"
      : "down";
  network.current?.break();
  await run(1_500);
  expect(session.state).toBe("connected");
});

it("closes every connection with the client, and dials no more", async () => {
  const property = fc.property(setups, scripts, scripts, async (setup, open, closing) => {
    const { network, connections, session } = await opened(setup);
    await play(network, open);
    void session.close().then(() => connections.close());
    await play(network, closing);
    await run(4_000);
    network.dials.length = 0;
    expect(network.open.size).toBe(0);
    await run(600_000);
    expect([network.dials, vi.getTimerCount()]).toEqual([[], 0]);
  });
  await fc.assert(property, RUNS);
});

it("reconnects after a random sequence of node faults ends", async () => {
  const property = fc.property(setups, scripts, async (setup, script) => {
    fc.pre(script.every(([, [, ...others]]) => !others.includes("foreign")));
    const { network, session } = await opened(setup);
    await play(network, script);
    network.healthOf = () => "healthy";
    await run(2 * setup.ttlMs + 60_000);
    network.dials.length = 0;
    await run(setup.ttlMs);
    expect(session.state).toBe("connected");
    // In a large fleet, the client's stagger may delay its spare this long.
    expect(network.dials.length).toBeLessThanOrEqual(setup.sessions > 300 ? 1 : 0);
  });
  await fc.assert(property, RUNS);
});

it("renews the session within its TTL when its own node and one other fail in any way", async () => {
  const property = fc.property(setups, fault, fault, fc.nat(20_000), async (setup, own, other, atMs) => {
    const { session, fail } = await opened(setup);
    await run(atMs);
    fail(own, other);
    await run(2 * setup.ttlMs);
    expect(session.lostSignal.aborted).toBe(false);
  });
  await fc.assert(property, { ...RUNS, numRuns: 1_000 });
});

it("finds a node within a second once its own has failed, plus 2 ms for each session, whatever the TTL", async () => {
  const property = fc.property(setups, fault, fc.nat(20_000), async (setup, other, atMs) => {
    const { network, fail, third } = await opened({ ...setup, latencyMs: 20 });
    await run(atMs);
    fail("hung", other);
    await run(20);
    network.current?.reply({ heartbeat: { noQuorum: true } });
    await run(1_000 + 2 * setup.sessions);
    expect(network.current?.endpoint).toBe(third);
  });
  await fc.assert(property, RUNS);
});

it("leaves each node at most once in half a minute while the whole cluster is slow", async () => {
  const { network } = await opened({ ttlMs: 90_000 });
  for (let i = 0; i < 25; i++) {
    network.current?.reply({ heartbeat: { stalled: true } });
    await run(1_000);
  }
  expect(network.dials.toSorted()).toEqual(MEMBERS);
});

// Each move sends the pending operations again, so on a full link they would never complete.
it("stays with its node while each renewal is about as slow as the previous one", async () => {
  const { network } = await opened({ ttlMs: 2_000, latencyMs: 400 });
  const hellos = vi.spyOn(network.streams, "add");
  await run(20_000);
  expect(hellos).not.toHaveBeenCalled();
});

it("resumes after an outage during which one endpoint belonged to another cluster", async () => {
  const { session, fail } = await opened();
  fail("down", "foreign", "down");
  await run(30_000);
  fail();
  await run(10_000);
  expect(session.state).toBe("connected");
});

it("reconnects through the load balancer first, since the members' direct addresses may be unreachable", async () => {
  const { network, session, fail } = await opened({}, ["10.0.0.9:1"]);
  fail("healthy", "hung", "hung");
  network.current?.break();
  await run(20);
  expect([session.state, network.current?.endpoint]).toEqual(["connected", "10.0.0.9:1"]);
});

it("dials the next endpoint at once when a new session's TCP handshake is slow", async () => {
  let first: string | undefined;
  const healthOf = (endpoint: string): Health => {
    first ??= endpoint;
    return endpoint === first ? "dark" : "healthy";
  };
  const { network } = await opened({ healthOf });
  expect([network.dials, network.open.size]).toEqual([[first, network.current?.endpoint], 1]);
});

it("opens a session within the recovery time when a proxy accepts connections for two hung nodes", async () => {
  const { network, fail, open } = await opened();
  fail();
  network.healthOf = (endpoint) => (network.dials.slice(0, 2).includes(endpoint) ? "hung" : "healthy");
  let session: Session | undefined;
  void open().then((second) => {
    session = second;
  });
  await run(2_000);
  expect(session?.state).toBe("connected");
  session?.abandon(new HistoryChanged("the test has ended"));
});

it.each([
  [1, 1],
  [150, 3],
])("a new client at a distance of %i ms greets %i nodes", async (roundTripMs, hellos) => {
  const { network } = await opened({ roundTripMs, latencyMs: 400 });
  expect(network.dials).toHaveLength(hellos);
});

it("dials no node twice after its own falls silent, while the others wait for an election", async () => {
  const { network, fail } = await opened({ latencyMs: 450 });
  fail("hung");
  await run(6_000);
  expect(network.dials).toEqual([...new Set(network.dials)]);
  expect(network.current?.endpoint).toBe(network.dials[0]);
});

describe("on a follower that lags, but renews the session", () => {
  async function waitingForWrite() {
    const parts = await opened();
    const { network, session } = parts;
    const lagging = network.current;
    const write = lagging.write.bind(lagging);
    lagging.write = (request) => request.operations[0]?.operation.case === "put" || write(request);
    const put = { case: "put", value: create(PutRequestSchema, { path: "/a" }) };
    session.run(put, () => undefined, {}).catch(() => undefined);
    await run(10);
    return { ...parts, lagging };
  }

  it("a keepalive's response does not end the search for another node", async () => {
    const { network, session, lagging } = await waitingForWrite();
    network.dialMs = 100;
    const renewal = session.renew(7, { timeoutMs: 1_000, hedgeDelayMs: 500 });
    lagging.reply({ heartbeat: { noQuorum: true, nextMs: 500 } });
    await run(150);
    await renewal;
    expect(network.current).not.toBe(lagging);
  });

  it("a report of no quorum costs the spare's node a hello, but no ping", async () => {
    const { network, connections, other, lagging } = await waitingForWrite();
    const spare = connections.get(other, traffic.hellos);
    await run(10);
    const ping = vi.spyOn(spare, "ping");
    lagging.reply({ heartbeat: { noQuorum: true, nextMs: 500 } });
    await run(50);
    expect(network.current?.endpoint).toBe(other);
    expect(ping).not.toHaveBeenCalled();
  });

  it("a session moves to the leader only once its slow write has completed", async () => {
    const { network, other, lagging } = await waitingForWrite();
    await run(800);
    lagging.reply({ heartbeat: { hasRequests: true, nextMs: 500 } });
    lagging.reply({ leaderEndpoint: other });
    await run(100);
    expect(network.current).toBe(lagging);
    lagging.reply({ results: [{ sequence: 1n, result: { case: "put", value: {} } }] });
    await run(100);
    expect(network.current?.endpoint).toBe(other);
  });
});

describe("in a large fleet", () => {
  it.each([{ latencyMs: 3_500 }, { dialMs: 3_500 }])(
    "a session waits for a busy node (%o), and dials no node twice meanwhile",
    async (slowness) => {
      const { network, session, fail } = await opened({ sessions: 1_000 });
      await run(3_000);
      Object.assign(network, slowness);
      fail("down");
      await run(5_000);
      expect(network.dials).toEqual([...new Set(network.dials)]);
      expect([session.state, network.current?.endpoint]).toEqual(["connected", network.dials[0]]);
    },
  );

  it.each<[string, Health[], number]>([
    ["no node has a quorum", ["partitioned", "partitioned", "partitioned"], 2],
    ["no node can be reached", ["hung", "down", "down"], 25],
    ["the other nodes are too busy to accept", ["down", "dark", "dark"], 6],
  ])("a session limits its dials while %s", async (_, health, dialsPerTtlMax) => {
    const { network, fail } = await opened({ sessions: 1_000 });
    fail(...health);
    await run(6 * network.ttlMs);
    expect(new Set(network.dials).size).toBe(MEMBERS.length);
    expect(network.dials.length).toBeLessThanOrEqual(6 * dialsPerTtlMax);
  });

  it.each([0, 300, 600, 900])(
    "a dark node does not keep a session from one that returns a second before its expiry (fault at %i ms)",
    async (faultAtMs) => {
      const { network, session, fail } = await opened({ sessions: 1_000 });
      // This leaves out the random part of the pauses.
      vi.spyOn(Math, "random").mockReturnValue(0);
      await run(faultAtMs);
      fail("down", "dark", "down");
      await run(network.ttlMs - faultAtMs - 1_000);
      fail("healthy", "dark", "down");
      await run(950);
      expect(session.state).toBe("connected");
    },
  );
});

it.each([
  { sessions: 10, responses: 0, roundTripMs: 1, follows: true },
  { sessions: 200, responses: 1, roundTripMs: 1, follows: false },
  { sessions: 200, responses: 10, roundTripMs: 1, follows: true },
  { sessions: 300, responses: 10, roundTripMs: 1, follows: false },
  { sessions: 300, responses: 10, roundTripMs: 80, follows: true },
  { sessions: 2_500, responses: 10, roundTripMs: 80, follows: false },
])(
  "moves to the leader among $sessions sessions, after $responses responses, at $roundTripMs ms: $follows",
  async ({ responses, follows, ...setup }) => {
    const { network, session, other } = await opened(setup);
    network.current?.reply({ leaderEndpoint: other });
    const value = { $typeName: "quorate.v1.KeepAliveRequest" as const, leaseIds: [7n] };
    for (let i = 0; i < responses; i++)
      await Promise.all([session.run({ case: "keepAlive", value }, () => 0, {}), run(100)]);
    await run(2_000);
    expect(network.current?.endpoint === other).toBe(follows);
  },
);
