import { expect, it } from "vitest";
import { scenario } from "../simulator/scripts/scenario.ts";

/** More than the 256 sessions up to which clients follow the leader. */
const MANY = 300;

async function idleSessions({ cluster, connect }, count, at = cluster.names) {
  const options = { at, sessionTtlMs: 60_000 };
  for (let started = 0; started < count; started++) await connect(options);
}

it.each([
  [0, 1],
  [MANY, 0],
])("beside %i sessions, an active one moves to the leader %i times", (sessions, moves) =>
  scenario(async (scene) => {
    const { cluster, connect, advance, countTraffic } = scene;
    await idleSessions(scene, sessions);
    const traffic = countTraffic();
    const client = await connect({ at: cluster.followers[0], followLeader: true });
    for (let count = 0; count < 10; count++) await client.put("/a", "1");
    await advance(5_000);
    expect(traffic().hellos).toBe(1 + moves);
  }),
);

it("a session stops following the leader once its node reports many sessions", () =>
  scenario(async (scene) => {
    const { cluster, connect, advance, until, countTraffic } = scene;
    const { leader, followers } = cluster;
    const client = await connect({ at: leader, followLeader: true });
    await idleSessions(scene, MANY);
    await advance(10_000);
    const traffic = countTraffic();
    await client.transferLeadership((await cluster.status(followers[0])).memberId);
    await until(() => cluster.leader === followers[0]);
    for (let count = 0; count < 10; count++) await client.put("/a", "1");
    await advance(5_000);
    expect(traffic().hellos).toBe(0);
  }));

it("sessions of a large fleet wait for a slow hello without repeating it", () =>
  scenario(async (scene) => {
    const { cluster, connect, advance, until, countTraffic } = scene;
    const [node] = cluster.followers;
    await idleSessions(scene, MANY, node);
    const client = await connect({ at: node, sessionTtlMs: 60_000 });
    const watch = client.observe("/a");
    await advance(10_000);
    const heal = cluster.lag(node);
    await (await connect({ at: cluster.leader, session: false })).put("/b", "1");
    const traffic = countTraffic();
    cluster.reset("clients", node);
    await advance(3_000);
    expect([client.state, traffic().hellos]).toEqual(["suspended", MANY + 1]);
    heal();
    const { revision } = await client.put("/a", "1");
    await until(() => watch.revision === revision, 2_000);
    expect(traffic().hellos).toBe(MANY + 1);
  }));

it("idle sessions of a large fleet leave a frozen node, and stay valid", () =>
  scenario(async (scene) => {
    const { cluster, connect, advance } = scene;
    await idleSessions(scene, MANY);
    const states = new Set();
    const options = { at: cluster.names, sessionTtlMs: 6_000, onStateChange: (state) => states.add(state) };
    const clients = await Promise.all(Array.from({ length: 12 }, () => connect(options)));
    cluster.freeze(cluster.followers[0]);
    await advance(15_000);
    expect(clients.filter(({ sessionSignal }) => sessionSignal.aborted)).toEqual([]);
    expect([...states]).toEqual(["connected"]);
  }));
