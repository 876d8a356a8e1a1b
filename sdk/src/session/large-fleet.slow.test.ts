import { ErrorCode } from "@quorate/proto";
import { afterEach, expect, it, vi } from "vitest";
import { eventually, eventuallyPasses } from "../../../test/eventually.js";
import { scriptedCluster } from "../../test-support/scripted-cluster.js";
import { steadyClock } from "../../test-support/steady-clock.js";
import { bounds } from "../bounds.js";
import { FleetPacing } from "../endpoints/fleet-pacing.js";
import { pause } from "../process/retry.js";

steadyClock();

const { startNode, open } = scriptedCluster();

afterEach(() => void vi.restoreAllMocks());

async function largeFleetNodes() {
  const first = await startNode();
  const second = await startNode(first.store);
  for (const node of [first, second]) node.clusterSessions = BigInt(bounds.largeFleetSessions + 1);
  return [first, second] as const;
}

it("a session does not move to the leader in a cluster with many sessions", async () => {
  const [follower, leader] = await largeFleetNodes();
  follower.leaderEndpoint = leader.endpoint;
  const client = await open(follower.endpoint);
  for (let i = 0; i < 5; i++) await client.get("/a");
  await pause(300);
  await client.put("/a", "1");
  expect(leader.requests).toEqual([]);
});

it("a session stops following the leader once its node reports many sessions", async () => {
  const own = await startNode();
  const leader = await startNode(own.store);
  const client = await open(own.endpoint);
  own.announceSessions(BigInt(bounds.largeFleetSessions + 1));
  own.announceLeader(leader.endpoint);
  await pause(300);
  await client.put("/a", "1");
  expect(leader.requests).toEqual([]);
});

it("with many sessions, a keepalive is retried on the same node during an election", async () => {
  const nodes = await largeFleetNodes();
  let rejections = 2;
  const renewedAt: number[] = [];
  for (const node of nodes) {
    node.onOperation = () => {
      renewedAt.push(node.port);
      return rejections-- > 0 ? { kind: "answer", code: ErrorCode.NO_QUORUM } : { kind: "serve" };
    };
  }
  const client = await open(nodes.map(({ endpoint }) => endpoint));
  await client.keepLeaseAlive(client.sessionId, { timeoutMs: 10_000 });
  expect(renewedAt.length).toBeGreaterThanOrEqual(3);
  expect(new Set(renewedAt).size).toBe(1);
});

// The first client of a fleet is quiet during the handshake, and moves its watch to another connection.
it.each([
  [0, 3],
  [0.5, 2],
  [0.99, 2],
])(
  "with many sessions, a client of rank %f waits for a slow session handshake without repeating it",
  async (rank, watchCreates) => {
    vi.spyOn(Math, "random").mockReturnValue(rank);
    const [node] = await largeFleetNodes();
    node.sessions = 500n;
    const client = await open(node.endpoint, { sessionTtlMs: 60_000 });
    await using watch = client.watch("/a");
    await eventually(() => node.watches.creates.length === 1);
    let welcome = (): void => undefined;
    node.welcomeAfter = new Promise((resolve) => {
      welcome = resolve;
    });
    const hellos = (): number => node.requests.filter(({ hello }) => hello !== undefined).length;
    await node.stop();
    await eventually(() => client.state === "suspended");
    await node.start();
    await eventually(() => hellos() === 2);
    await pause(2_500);
    expect(hellos()).toBe(2);
    welcome();
    await eventually(() => client.state === "connected");
    await client.put("/a", "1");
    expect((await watch.next()).value).toMatchObject({ path: "/a" });
    expect(hellos()).toBe(2);
    expect(node.watches.creates).toHaveLength(watchCreates);
  },
);

it("with many sessions, a session migrates and stays valid when its node ignores keepalives", async () => {
  const nodes = await largeFleetNodes();
  const client = await open(
    nodes.map(({ endpoint }) => endpoint),
    { sessionTtlMs: 6_000 },
  );
  const [own, other] = nodes[0].sessionStreams === 1 ? nodes : ([nodes[1], nodes[0]] as const);
  own.onOperation = () => ({ kind: "ignore" });
  await eventuallyPasses(() => expect([own.sessionStreams, other.sessionStreams]).toEqual([0, 1]));
  expect(client.sessionSignal.aborted).toBe(false);
  expect(client.state).toBe("connected");
});

it.each([1n, 1_000n])("close() ends the pause before a reconnect, with %i sessions", async (sessions) => {
  vi.spyOn(FleetPacing.prototype, "reconnectMs").mockReturnValue(60_000);
  const node = await startNode();
  node.clusterSessions = sessions;
  const client = await open(node);
  node.breakSessions();
  await eventually(() => client.state === "suspended");
  await client.close();
  expect(node.store.sessions.size).toBe(0);
});

it("a session whose stream breaks during close() reconnects without a pause", async () => {
  vi.spyOn(FleetPacing.prototype, "reconnectMs").mockReturnValue(60_000);
  const [node] = await largeFleetNodes();
  const client = await open(node);
  node.onOperation = () => ({ kind: node.operations.length === 1 ? "ignore" : "serve" });
  const put = client.put("/a", "1");
  await eventually(() => node.operations.length === 1);
  node.breakSessions();
  await Promise.all([client.close(), put]);
  expect(node.store.sessions.size).toBe(0);
});

it.each([
  [0.1, [0, 1, 0]],
  [0.9, [0, 0, 1]],
])(
  "a session leaves a stopping node for a random other one (%f), and stays connected",
  async (random, streams) => {
    const [own, successor] = await largeFleetNodes();
    const nodes = [own, successor, await startNode(own.store)];
    for (const node of nodes) node.clusterSessions = own.clusterSessions;
    const draw = vi.spyOn(Math, "random").mockReturnValue(0);
    const states: string[] = [];
    await open(
      nodes.map(({ endpoint }) => endpoint),
      { onStateChange: (state) => void states.push(state) },
    );
    expect(own.sessionStreams).toBe(1);
    draw.mockReturnValue(random);
    own.announceLeader(successor.endpoint);
    own.announceStop();
    await eventually(() => own.sessionStreams === 0);
    expect(nodes.map(({ sessionStreams }) => sessionStreams)).toEqual(streams);
    expect(states).not.toContain("suspended");
  },
);

it.each([
  [1n, true],
  [1_000n, false],
])("with %i sessions, a lock's watch follows the leader: %s", async (sessions, follows) => {
  const [first, second] = await largeFleetNodes();
  for (const node of [first, second]) {
    node.clusterSessions = sessions;
    node.watches.turns = "withheld";
  }
  const holder = await open(first, { followLeader: false });
  const waiter = await open(first);
  await holder.lock("/lock");
  const next = expect(waiter.lock("/lock")).rejects.toMatchObject({ code: "CLOSED" });
  await eventually(() => first.watches.creates.some(({ notifyTurn }) => notifyTurn));
  second.leaderEndpoint = second.endpoint;
  first.announceLeader(second.endpoint);
  await (follows ? eventually(() => second.watches.creates.length > 0) : pause(300));
  expect(second.watches.creates.length > 0).toBe(follows);
  await waiter.close();
  await next;
});
