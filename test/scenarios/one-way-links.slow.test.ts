import { expect, it } from "vitest";
import { ErrorCode } from "#proto";
import { scenario } from "../simulator/scripts/scenario.ts";

it.each([
  ["are reset", true],
  ["hang", false],
])("a follower whose connections to the leader %s leaves no watch or lock request waiting", (_, isReset) =>
  scenario(async ({ cluster, connect, bareWatch, until }) => {
    const { leader } = cluster;
    const [follower] = cluster.followers;
    const holder = await connect({ at: leader });
    const pinned = await connect({ at: follower, session: false });
    const bare = await bareWatch(follower, "/w");
    // This client can reach only the follower until its watch and its request wait there.
    const reachAll = cluster.cut("clients", cluster.followers[1]);
    const waiter = await connect({ at: [follower, cluster.followers[1]], sessionTtlMs: 30_000 });
    const watch = waiter.observe("/w");
    const held = await holder.lock("/lock");
    const waiting = waiter.lock("/lock");
    await until(async () => (await cluster.status(follower)).watchCount >= 3);
    reachAll();
    const { term } = await cluster.status(leader);

    const heal = cluster.cutOutgoing(follower, leader);
    if (isReset) cluster.reset(follower, leader);
    await until(() => bare.endedWith === ErrorCode.NO_QUORUM, 6_000);
    expect(await cluster.status(follower)).toMatchObject({
      role: "follower",
      unheard: true,
      unreadyReason: expect.stringContaining("this node's messages do not reach the leader"),
      watchCount: 0,
      term,
    });
    const late = await bareWatch(follower, "/w");
    await until(() => late.endedWith === ErrorCode.NO_QUORUM, 2_000);
    await expect(pinned.get("/w", { timeoutMs: 1_500 })).rejects.toMatchObject({ code: "NO_QUORUM" });

    const { revision } = await holder.put("/w", "1");
    await until(() => watch.revision === revision, 2_000);
    await held.release();
    await waiting;
    expect((await cluster.status(leader)).term).toBe(term);

    heal();
    await until(async () => (await cluster.status(follower)).unreadyReason === undefined);
    await pinned.put("/w", "2");
  }),
);

it("a leader whose messages reach no follower steps down and is replaced", () =>
  scenario(async ({ cluster, connect, until }) => {
    const { leader, followers } = cluster;
    const client = await connect();
    const heal = cluster.cutOutgoing(leader, followers);
    await until(() => followers.includes(cluster.leader), 2_000);
    await client.put("/w", "1");
    await until(async () => (await cluster.status(leader)).role !== "leader", 2_000);
    heal();
    await cluster.settled();
  }));
