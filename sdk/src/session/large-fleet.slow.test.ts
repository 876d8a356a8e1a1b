import { afterEach, expect, it, vi } from "vitest";
import { ErrorCode } from "#proto";
import { eventually } from "../../../test/eventually.ts";
import { scriptedCluster } from "../../test-support/scripted-cluster.ts";
import { steadyClock } from "../../test-support/steady-clock.ts";
import { bounds } from "../bounds.ts";
import { FleetPacing } from "../endpoints/fleet-pacing.ts";
import { pause } from "../process/retry.ts";

steadyClock();

const { startNode, open } = scriptedCluster();

afterEach(() => void vi.restoreAllMocks());

async function largeFleetNodes() {
  const first = await startNode();
  const second = await startNode(first.store);
  for (const node of [first, second]) node.clusterSessions = BigInt(bounds.largeFleetSessions + 1);
  return [first, second] as const;
}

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
    node.watches.grants = "withheld";
  }
  const holder = await open(first, { followLeader: false });
  const waiter = await open(first);
  await holder.lock("/lock");
  const next = expect(waiter.lock("/lock")).rejects.toMatchObject({ code: "CLOSED" });
  await eventually(() => first.watches.creates.some(({ notifyAcquired }) => notifyAcquired));
  second.leaderEndpoint = second.endpoint;
  first.announceLeader(second.endpoint);
  await (follows ? eventually(() => second.watches.creates.length > 0) : pause(300));
  expect(second.watches.creates.length > 0).toBe(follows);
  await waiter.close();
  await next;
});
