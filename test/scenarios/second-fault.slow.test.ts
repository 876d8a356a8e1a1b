import { describe, expect, it } from "vitest";
import { scenario } from "../simulator/scripts/scenario.ts";

// An outage of a few seconds makes the clients patient for several seconds.

async function restartAll({ cluster, advance, until }): Promise<void> {
  cluster.kill(cluster.names);
  await advance(2_000);
  cluster.start(cluster.names);
  await until(() => cluster.leader);
}

/** This also leaves each client with a connection to every node. */
async function loseQuorum({ cluster, advance, until }): Promise<void> {
  const heals = cluster.names.map((name) => cluster.cut(name));
  await advance(4_000);
  for (const heal of heals) heal();
  await until(() => cluster.leader);
}

/** Makes a call every 700 ms, and collects the errors. */
function callSteadily(client, call, errors): void {
  void client.run(async (quorate, sleep) => {
    for (;;) {
      call(quorate).catch((error) => errors.push(error.message));
      await sleep(700);
    }
  });
}

describe.each(["direct", "balancer"])("on the path %s", (path) => {
  it.each([500, 4_000])("a leader that hangs %i ms after a restart fails no call", (gapMs) =>
    scenario(async (scene) => {
      const { cluster, connect, advance } = scene;
      const errors = [];
      let isCounting = false;
      const counted = (call) => (isCounting ? call : call.catch(() => undefined));
      for (let i = 0; i < 6; i++) {
        callSteadily(await connect({ path }), (client) => counted(client.put(`/keys/${i}`, "")), errors);
        callSteadily(await connect({ path, session: false }), (client) => counted(client.get("/a")), errors);
      }
      await advance(6_000);
      await restartAll(scene);
      // An earlier call may have spent most of its timeout on the restart.
      isCounting = true;
      await advance(gapMs);
      cluster.freeze(cluster.leader);
      await advance(12_000);
      expect(errors).toEqual([]);
    }),
  );

  it.each([
    [3, 500],
    [3, 4_000],
    [5, 500],
    [5, 4_000],
  ])("a NAT that forgets its connections to %i nodes %i ms after an outage costs no lock", (nodes, gapMs) =>
    scenario(
      async (scene) => {
        const { cluster, connect, advance } = scene;
        const held = [];
        for (let i = 0; i < 8; i++) {
          const holder = await connect({ path, followLeader: false });
          const sessionless = await connect({ path, followLeader: false, session: false });
          held.push(await holder.lock(`/locks/${i}`), await sessionless.lease(10_000));
          for (const client of [holder, sessionless]) callSteadily(client, (each) => each.get("/a"), []);
          await advance(400);
        }
        await loseQuorum(scene);
        await advance(gapMs);
        const valid = held.filter(({ signal }) => !signal.aborted);
        expect(valid.length).toBeGreaterThan(held.length / 2);
        cluster.forget("clients", cluster.names);
        await advance(20_000);
        expect(valid.map(({ signal }) => signal.aborted)).not.toContain(true);
      },
      { nodes },
    ),
  );
});

it.each([
  ["a long TTL", { sessionTtlMs: 60_000 }, (client) => client.put("/a", "")],
  [
    "calls with a long timeout beside them",
    { session: false },
    async (client) => {
      client.get("/a", { timeoutMs: 30_000 }).catch(() => undefined);
      await client.get("/b");
    },
  ],
])("a leader that hangs after a restart fails no call of clients with %s", (_, options, call) =>
  scenario(async (scene) => {
    const { cluster, connect, advance } = scene;
    const errors = [];
    for (let i = 0; i < 8; i++) {
      callSteadily(await connect(options), call, errors);
      await advance(90);
    }
    await restartAll(scene);
    await advance(1_500);
    cluster.freeze(cluster.leader);
    await advance(12_000);
    expect(errors).toEqual([]);
  }),
);

it("a NAT that forgets its connections after an outage costs no lock of a client that watches", () =>
  scenario(async (scene) => {
    const { cluster, connect, advance } = scene;
    const held = [];
    for (let i = 0; i < 12; i++) {
      const holder = await connect({ followLeader: i % 2 === 0 });
      holder.observe("/watched");
      held.push(await holder.lock(`/locks/${i}`));
      if (i % 4 < 2) callSteadily(holder, (client) => client.put(`/keys/${i}`, ""), []);
      await advance(260);
    }
    await advance(5_000);
    await loseQuorum(scene);
    await advance(1_500);
    const valid = held.filter(({ signal }) => !signal.aborted);
    expect(valid.length).toBeGreaterThan(held.length / 2);
    cluster.forget("clients", cluster.names);
    await advance(15_000);
    expect(valid.map(({ signal }) => signal.aborted)).not.toContain(true);
  }));

it("a lease does not wait for the search of a session with a longer TTL", () =>
  scenario(
    async (scene) => {
      const { cluster, connect, advance } = scene;
      const client = await connect({ followLeader: false, sessionTtlMs: 60_000 });
      callSteadily(client, (each) => each.get("/a"), []);
      await loseQuorum(scene);
      await advance(500);
      const lease = await client.lease(6_000);
      cluster.forget("clients", cluster.names);
      await advance(20_000);
      expect(lease.signal.aborted).toBe(false);
    },
    { nodes: 5 },
  ));

it("a waiter gets its lock in time although the leader hangs soon after a restart", () =>
  scenario(async (scene) => {
    const { cluster, connect, advance } = scene;
    const [holder, waiter] = [await connect(), await connect()];
    for (const client of [holder, waiter]) callSteadily(client, (each) => each.get("/a"), []);
    const lock = await holder.lock("/lock");
    await restartAll(scene);
    await advance(2_000);
    const granted = waiter.lock("/lock", { timeoutMs: 6_000 });
    await advance(500);
    cluster.freeze(cluster.leader);
    await Promise.all([lock.release(), granted]);
  }));

it("a client with a busy event loop does not stay patient after a restart", () =>
  scenario(async (scene) => {
    const { cluster, connect, advance, until, occupy, now } = scene;
    const client = await connect();
    const watch = client.observe("/a");
    await advance(1_000);
    await restartAll(scene);
    for (let spentMs = 0; spentMs < 30_000; spentMs += 1_300) {
      occupy(client, 800);
      await advance(1_300);
    }
    const writer = await connect({ at: cluster.followers });
    const { leader } = cluster;
    cluster.freeze(leader);
    await until(() => cluster.leader !== undefined && cluster.leader !== leader);
    const ledMs = now();
    await Promise.all([writer.put("/a", ""), client.get("/a", { timeoutMs: 60_000 })]);
    await until(() => watch.revision, 10_000);
    expect(now() - ledMs).toBeLessThan(2_000);
  }));

it("connections that a NAT has forgotten do not delay the failover from a later fault", () =>
  scenario(async ({ cluster, connect, advance, now }) => {
    const client = await connect({ followLeader: false });
    for (const name of cluster.names) await client.status(cluster.endpoint(name));
    cluster.forget("clients", cluster.names);
    await client.put("/a", "");
    const { name } = await client.status();
    await advance(1_000);
    cluster.cut(name, "clients");
    const faultMs = now();
    await client.put("/a", "");
    expect(now() - faultMs).toBeLessThan(2_000);
  }));

it("a write without a session does not trust a lagging node that has renewed a lease", () =>
  scenario(
    async ({ cluster, connect, advance }) => {
      const [first, second] = cluster.followers;
      const clients = [];
      for (let i = 0; i < 8; i++) {
        const client = await connect({ at: first, followLeader: true, session: false });
        await client.lease(10_000);
        await client.status(cluster.endpoint(second));
        clients.push(client);
      }
      await advance(500);
      for (const name of [first, second]) cluster.lag(name);
      // The first write is lost at the first node. Meanwhile, the lease moves to the second.
      await Promise.allSettled(clients.map((client) => client.put("/a", "")));
      await Promise.all(clients.map((client) => client.put("/a", "")));
    },
    { nodes: 5 },
  ));

it("a read that an election has rejected does not then wait at a dead node behind a proxy", () =>
  scenario(
    async ({ cluster, connect, advance, until, now }) => {
      const [first, second, ...others] = cluster.names;
      const heals = others.map((name) => cluster.cut(name));
      cluster.freeze([first, second]);
      const reads = Array.from({ length: 24 }, async () => {
        const client = await connect({ path: "proxyPorts", session: false });
        await Promise.all([client.get("/a", { timeoutMs: 20_000 }), client.lease(60_000)]);
      });
      await advance(1_500);
      for (const heal of heals) heal();
      await until(() => others.includes(cluster.leader));
      const ledMs = now();
      await Promise.all(reads);
      // The promise of two seconds is for one fault.
      expect(now() - ledMs).toBeLessThan(3_000);
    },
    { nodes: 5 },
  ));

it.each([20_000, 60_000])("nodes that lose power during a long outage of %i ms cost no session", (outageMs) =>
  scenario(async ({ cluster, connect, advance, until }) => {
    const client = await connect();
    await client.put("/alive", "", { lease: "session" });
    client.observe("/alive");
    await advance(6_000);
    const heals = cluster.names.map((name) => cluster.cut(name));
    await advance(outageMs);
    // Each node holds a hello of the client, and closes no connection.
    cluster.cutPower(cluster.names);
    for (const heal of heals) heal();
    cluster.start(cluster.names);
    await until(() => cluster.leader);
    await client.put("/a", "1");
    await advance(20_000);
    expect(await client.get("/alive")).toBeDefined();
  }),
);
