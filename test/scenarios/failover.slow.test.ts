import { expect, it } from "vitest";
import { scenario } from "../simulator/scripts/scenario.ts";

it("a write through any node is visible through every node", () =>
  scenario(async ({ cluster, connect }) => {
    const clients = await Promise.all(cluster.names.map((at) => connect({ at })));
    for (const [i, writer] of clients.entries()) {
      const { revision } = await writer.put("/shared", `from ${i}`);
      const entries = await Promise.all(clients.map((reader) => reader.get("/shared")));
      for (const entry of entries) expect([entry.text(), entry.modRevision]).toEqual([`from ${i}`, revision]);
    }
  }));

it("a lock outlasts five leaders, and each killed node rejoins", () =>
  scenario(async ({ cluster, connect, now }) => {
    const client = await connect();
    const lock = await client.lock("/lock");
    for (let round = 0; round < 5; round++) {
      const [leader, killedMs] = [cluster.leader, now()];
      cluster.kill(leader);
      await client.put("/a", `${round}`, { fence: lock });
      expect(now() - killedMs).toBeLessThan(2_000);
      cluster.start(leader);
      await cluster.settled();
    }
    expect((await client.get("/a")).version).toBe(5);
    expect(lock.signal.aborted).toBe(false);
  }));

it("a lock outlasts a frozen leader", () =>
  scenario(async ({ cluster, connect, advance }) => {
    const client = await connect({ sessionTtlMs: 5_000 });
    const lock = await client.lock("/lock");
    cluster.freeze(cluster.leader);
    await advance(20_000);
    await client.put("/a", "1", { fence: lock });
    expect(lock.signal.aborted).toBe(false);
  }));

it("no call fails while the nodes are stopped and started one by one", () =>
  scenario(async ({ cluster, connect, advance }) => {
    const client = await connect();
    let isDone = false;
    const writes = client.run(async (quorate, sleep) => {
      let count = 0;
      for (; !isDone; count++) await Promise.all([quorate.put("/a", "", { timeoutMs: 1_000 }), sleep(25)]);
      return count;
    });
    for (const name of [...cluster.followers, cluster.leader]) {
      await cluster.stop(name);
      cluster.start(name);
      await advance(2_000);
    }
    isDone = true;
    const count = await writes;
    expect((await client.get("/a")).version).toBe(count);
  }));

it.each(["kill", "cutPower"])("no acknowledged write is lost when all nodes fail under load (%s)", (fail) =>
  scenario(async ({ cluster, connect, until }) => {
    const client = await connect({ requestTimeoutMs: 30_000, sessionTtlMs: 30_000 });
    const acknowledged = [];
    const writers = Array.from({ length: 16 }, (_, lane) =>
      client.run(async (quorate) => {
        for (let i = 0; i < 40; i++) acknowledged.push((await quorate.put(`/load/${lane}-${i}`, "")).path);
      }),
    );
    await until(() => acknowledged.length >= 200);
    cluster[fail](cluster.names);
    expect(acknowledged.length).toBeLessThan(640);
    cluster.start(cluster.names);
    await Promise.all(writers);
    for (const at of cluster.names) {
      const { nodes } = await (await connect({ at })).list("/load", { limit: 1_000 });
      expect(nodes.map(({ path, entry }) => [path, entry.version])).toEqual(
        acknowledged.sort().map((path) => [path, 1]),
      );
    }
  }),
);

it("five nodes tolerate two failures, and report a lost quorum after three", () =>
  scenario(
    async ({ cluster, connect, until, now }) => {
      const killLeader = async () => {
        await cluster.settled();
        const { leader } = cluster;
        cluster.kill(leader);
        return leader;
      };
      const dead = [await killLeader(), await killLeader()];
      await cluster.settled();
      const [survivor] = cluster.followers;
      const client = await connect({ at: survivor, sessionTtlMs: 60_000 });
      await client.put("/five", "kept");

      dead.push(await killLeader());
      await until(async () => (await cluster.status(survivor)).leaderId === undefined);
      const [timeoutMs, beganMs] = [2_000, now()];
      const calls = [client.get("/five", { timeoutMs }), client.put("/five", "lost", { timeoutMs })];
      for (const { reason } of await Promise.allSettled(calls)) {
        expect(reason).toMatchObject({ code: "NO_QUORUM", message: expect.stringContaining("no quorum") });
      }
      expect(now() - beganMs).toBeLessThan(timeoutMs + 100);
      const local = await connect({ at: survivor, session: false });
      expect((await local.get("/five", { consistency: "serializable" })).text()).toBe("kept");

      cluster.start(dead);
      await client.put("/five", "together again");
      expect((await local.get("/five")).text()).toBe("together again");
    },
    { nodes: 5 },
  ));

it("the first election and a failover both finish well within an election timeout", () =>
  scenario(
    async ({ cluster, connect, now }) => {
      const client = await connect({ requestTimeoutMs: 60_000, sessionTtlMs: 60_000 });
      await client.put("/a", "before");
      const electedMs = now();
      cluster.kill(cluster.leader);
      await client.put("/a", "after");
      expect(Math.max(electedMs, now() - electedMs)).toBeLessThan(20_000);
    },
    { electionTimeoutMs: 30_000 },
  ));

it("a node's leadership history reports a period without a leader as leaderless", () =>
  scenario(async ({ cluster, connect, advance }) => {
    const [survivor, other] = cluster.followers;
    const client = await connect({ at: survivor, session: false });
    cluster.kill([other, cluster.leader]);
    await advance(5_000);
    const { leaderships } = await client.report(cluster.endpoint(survivor));
    expect(leaderships[0]).toMatchObject({ leader: undefined, cause: expect.stringMatching(/^[a-z]+$/) });
  }));

it("the history ID is stable across restarts and leader changes", () =>
  scenario(async ({ cluster, connect, advance }) => {
    const client = await connect();
    await client.put("/a", "1");
    const history = client.historyId;
    expect(history).toBeDefined();
    // Lets the nodes store their states, so that they restart from those and not only from their logs.
    await advance(2_000);
    for (const names of [cluster.leader, ...cluster.names, cluster.names]) {
      cluster.kill(names);
      cluster.start(names);
      await client.put("/b", "1");
      await cluster.settled();
    }
    for (const name of cluster.names) expect((await cluster.status(name)).historyId).toBe(history);
    expect((await client.get("/a", { history })).text()).toBe("1");
  }));
