import { describe, expect, it } from "vitest";
import { scenario } from "../simulator/scripts/scenario.ts";

// The promise in docs/guarantees.md.
const PROMISED_MS = 2_000;

/** Faults of one node, during which the others serve. */
const partial = {
  "is killed": (cluster, node) => cluster.kill(node),
  "loses power": (cluster, node) => cluster.cutPower(node),
  "is frozen": (cluster, node) => cluster.freeze(node),
  "is cut off from the other nodes": (cluster, node) => cluster.cut(node),
  "is cut off from the clients": (cluster, node) => cluster.cut(node, "clients"),
  "is cut off from everything": (cluster, node) => [cluster.cut(node), cluster.cut(node, "clients")],
};

/** Faults during which nobody is served. Each returns what ends it. */
const total = {
  "all nodes restart": (cluster) => {
    cluster.kill(cluster.names);
    return () => cluster.start(cluster.names);
  },
  "the clients are cut off": (cluster) => cluster.cut(cluster.names, "clients"),
  "the nodes lose their quorum": (cluster) => {
    const heals = cluster.names.map((name) => cluster.cut(name));
    return () => heals.map((heal) => heal());
  },
};

/** Starts clients that use all nodes, with and without a session. Each has a watch, and those with one a lock. */
async function fleet({ connect, advance }, path) {
  const kinds = [{}, { followLeader: false }, { session: false }].flatMap((kind) => [kind, kind, kind]);
  const members = [];
  for (const [i, kind] of kinds.entries()) {
    const client = await connect({ ...kind, path, sessionTtlMs: 30_000 });
    const lock = kind.session === false ? undefined : await client.lock(`/locks/${i}`);
    members.push({ client, lock, watch: client.observe("/watched"), key: `/keys/${i}` });
  }
  await advance(1_000);
  return members;
}

/** Waits until every client has had a call completed and an event delivered, and returns the time of that. */
async function served({ until, now }, members): Promise<number> {
  const calls = members.map(({ client, lock, key }) =>
    lock ? client.put(key, "", { fence: lock }) : client.get(key),
  );
  const [{ revision }] = await Promise.all([members[0].client.put("/watched", ""), ...calls]);
  await until(() => members.every(({ watch }) => watch.revision === revision));
  expect(members.filter(({ lock }) => lock?.signal.aborted)).toEqual([]);
  return now();
}

/** Resolves to the time from which a majority has had a leader other than `failed`. */
async function led({ cluster, until, now }, failed): Promise<number> {
  await until(() => cluster.leader !== undefined && cluster.leader !== failed);
  return now();
}

describe.each(["direct", "name", "proxyPorts"])(
  "clients on the path %s are served in the promised time",
  (path) => {
    describe.each(["the leader", "a follower"])("when %s", (who) => {
      it.each(Object.entries(partial))("%s", (fault, begin) =>
        scenario(async (scene) => {
          const { cluster } = scene;
          const members = await fleet(scene, path);
          const node = who === "the leader" ? cluster.leader : cluster.followers[0];
          const staysLeader = fault === "is cut off from the clients";
          begin(cluster, node);
          const [ledMs, servedMs] = await Promise.all([
            led(scene, staysLeader ? "" : node),
            served(scene, members),
          ]);
          expect(servedMs - ledMs).toBeLessThan(PROMISED_MS);
        }),
      );
    });

    it.each([
      ["a follower lags", (cluster) => cluster.lag(cluster.followers[0])],
      ["a NAT forgets their connections", (cluster) => cluster.forget("clients", cluster.names)],
    ])("when %s", (_, begin) =>
      scenario(async (scene) => {
        const members = await fleet(scene, path);
        const faultMs = scene.now();
        begin(scene.cluster);
        expect((await served(scene, members)) - faultMs).toBeLessThan(PROMISED_MS);
      }),
    );

    it.each(Object.entries(total))("after %s", (_, begin) =>
      scenario(async (scene) => {
        const members = await fleet(scene, path);
        const end = begin(scene.cluster);
        await scene.advance(6_000);
        end();
        const [ledMs, servedMs] = await Promise.all([led(scene, ""), served(scene, members)]);
        expect(servedMs - ledMs).toBeLessThan(PROMISED_MS);
      }),
    );
  },
);

it("an idle session leaves a frozen leader in the promised time, although its watch has met timeouts since", () =>
  scenario(async (scene) => {
    const { cluster, connect, advance, now } = scene;
    const client = await connect({ sessionTtlMs: 60_000 });
    client.observe("/a");
    await advance(1_000);
    const { leader, followers } = cluster;
    cluster.freeze(leader);
    const heal = cluster.cut(followers[0]);
    await advance(6_000);
    heal();
    const ledMs = await led(scene, leader);
    await client.put("/a", "1");
    expect(now() - ledMs).toBeLessThan(PROMISED_MS);
  }));

it.each([true, false])(
  "a NAT that forgets the connections to five nodes costs no more than the promised time (session: %s)",
  (session) =>
    scenario(
      async ({ cluster, connect, advance, now }) => {
        const client = await connect({ session, followLeader: false });
        await client.put("/a", "1");
        for (const name of cluster.names) await client.status(cluster.endpoint(name));
        await advance(1_000);
        cluster.forget("clients", cluster.names);
        const faultMs = now();
        await client.get("/a");
        expect(now() - faultMs).toBeLessThan(PROMISED_MS);
      },
      { nodes: 5 },
    ),
);

it("a call that needs no quorum gets past five connections that a NAT has forgotten", () =>
  scenario(
    async ({ cluster, connect, advance }) => {
      const client = await connect({ session: false, followLeader: false });
      for (const name of cluster.names) await client.status(cluster.endpoint(name));
      await advance(1_000);
      cluster.forget("clients", cluster.names);
      await client.get("/a", { consistency: "serializable" });
    },
    { nodes: 5 },
  ));

it("a call that needs no quorum waits for only one of two frozen nodes", () =>
  scenario(
    async ({ cluster, connect, advance, now }) => {
      const clients = [];
      for (let i = 0; i < 20; i++) {
        const client = await connect({ session: false, followLeader: false, path: "proxyPorts" });
        await client.get("/a", { consistency: "serializable" });
        clients.push(client);
      }
      await advance(1_000);
      cluster.freeze(cluster.followers.slice(0, 2));
      const beganMs = now();
      await Promise.all(clients.map((client) => client.get("/a", { consistency: "serializable" })));
      expect(now() - beganMs).toBeLessThan(2_000);
    },
    { nodes: 5 },
  ));

it("the first watch of a patient client does not wait at a frozen node behind a proxy", () =>
  scenario(
    async ({ cluster, connect, advance, until }) => {
      await (await connect()).put("/a", "");
      const clients = [];
      for (let i = 0; i < 20; i++) clients.push(await connect({ session: false, path: "proxyPorts" }));
      cluster.kill(cluster.names);
      await Promise.allSettled(clients.map((client) => client.get("/a", { timeoutMs: 4_000 })));
      cluster.start(cluster.names);
      await until(() => cluster.leader);
      await advance(500);
      cluster.freeze(cluster.followers[0]);
      const watches = clients.map((client) => client.observe("/a", { initial: true }));
      await advance(2_000);
      expect(watches.map(({ revision }) => revision)).not.toContain(0);
    },
    { nodes: 5 },
  ));

it.each([
  [8_000, 1_000],
  [40_000, 5_000],
])(
  "after an outage of %i ms, a call with a timeout of %i ms gets past a frozen node",
  (outageMs, timeoutMs) =>
    scenario(async ({ cluster, connect, advance }) => {
      const clients = [];
      for (let i = 0; i < 8; i++) clients.push(await connect({ session: false }));
      cluster.kill(cluster.names);
      await Promise.allSettled(clients.map((client) => client.get("/a", { timeoutMs: outageMs })));
      cluster.start(cluster.names);
      await advance(60_000);
      cluster.freeze(cluster.followers[0]);
      await Promise.all(clients.map((client) => client.put("/a", "1", { timeoutMs })));
    }),
);

it("endpoints that drop all packets do not delay a patient client more than any other", () =>
  scenario(
    async ({ cluster, connect, advance, now }) => {
      const clients = [];
      const options = { at: cluster.names, session: false, followLeader: false };
      for (let i = 0; i < 8; i++) clients.push(await connect(options));
      await Promise.all(clients.map((client) => client.get("/a")));
      cluster.freeze(cluster.names);
      await Promise.allSettled(clients.map((client) => client.get("/a", { timeoutMs: 8_000 })));
      cluster.kill(cluster.names);
      cluster.start(cluster.names);
      await advance(5_000);
      cluster.cut(cluster.followers, "clients");
      const calledMs = now();
      await Promise.all(clients.map((client) => client.get("/a")));
      expect(now() - calledMs).toBeLessThan(1_000);
    },
    { nodes: 5 },
  ));

it("a read without a session dials its only address four times, since each dial may reach a hung node", () =>
  scenario(async ({ cluster, connect, advance, countTraffic }) => {
    const options = { path: "balancer", session: false, followLeader: false, backoff: { maxMs: 20 } };
    const client = await connect(options);
    await client.get("/a");
    await advance(1_000);
    const thaw = cluster.freeze(cluster.names);
    const traffic = countTraffic();
    await expect(client.get("/a")).rejects.toThrow("gave up");
    thaw();
    await advance(100);
    expect(traffic().handshakes).toBe(4);
  }));
