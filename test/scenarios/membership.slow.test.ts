import { expect, it } from "vitest";
import { scenario } from "../simulator/scripts/scenario.ts";

/** Writes without a pause until the returned function is called, which checks that no write failed or was lost. */
async function underLoad({ connect }, timeoutMs = 20_000): Promise<() => Promise<void>> {
  const client = await connect({ sessionTtlMs: 30_000 });
  let isStopped = false;
  const written = client.run(async (quorate, sleep) => {
    let count = 0;
    for (; !isStopped; count++, await sleep(40)) await quorate.put("/load", "", { timeoutMs });
    return count;
  });
  return async () => {
    isStopped = true;
    const count = await written;
    expect((await client.get("/load")).version).toBe(count);
  };
}

/**
 * Repeats a change. It is refused until the leader is in contact with the members that it needs, and its
 * outcome is unknown if it was sent to a node that has just stopped.
 */
function accepted({ until }, change): Promise<void> {
  const expected = ["MEMBERSHIP_REFUSED", "OUTCOME_UNKNOWN"];
  return until(() => change().catch(({ code }) => void expect(expected).toContain(code)));
}

async function add(scene, admin, name: string): Promise<void> {
  await accepted(scene, () => admin.addMember(name, `${name}:7401`));
  scene.cluster.startNew(name);
  await scene.cluster.settled();
}

/** Moves a node to another peer address, by the steps in docs/operations.md. */
async function move(scene, admin, name: string): Promise<void> {
  const { cluster } = scene;
  await accepted(scene, () => admin.updateMember(name, `${name}:7411`));
  await cluster.stop(name);
  cluster.setPeerPort(name, 7411);
  cluster.start(name);
  await scene.until(async () => (await cluster.status(name).catch(() => undefined))?.leaderId);
}

it("leadership transfers on request and at shutdown, without waiting for an election timeout", () =>
  scenario(
    async (scene) => {
      const { cluster, connect, advance, until } = scene;
      const admin = await connect();
      const verify = await underLoad(scene, 2_000);
      for (let round = 0; round < 3; round++) {
        const [name] = cluster.followers;
        expect(await admin.transferLeadership(name)).toMatchObject({ name, leader: true });
        expect(cluster.leader).toBe(name);
        await advance(300);
      }
      await cluster.stop(cluster.leader);
      await until(() => cluster.leader, 2_000);
      await verify();
    },
    { electionTimeoutMs: 60_000 },
  ));

it("a node rejoins after all other members were replaced while it was down", () =>
  scenario(async (scene) => {
    const { cluster, connect } = scene;
    const admin = await connect();
    cluster.kill("n3");
    for (const [added, removed] of Object.entries({ n4: "n1", n5: "n2" })) {
      await add(scene, admin, added);
      await accepted(scene, () => admin.promoteMember(added));
      cluster.expectRemoval(removed);
      await accepted(scene, () => admin.removeMember(removed).then(() => true));
    }
    expect((await admin.members()).map(({ name }) => name)).toEqual(["n3", "n4", "n5"]);
    await admin.put("/meanwhile", "1");

    // The node knows none of the current members. They contact it and supply their addresses.
    cluster.start("n3");
    expect((await (await connect({ at: "n3" })).get("/meanwhile")).text()).toBe("1");
  }));

it("a follower and the leader move to new addresses under load, without losing a write", () =>
  scenario(async (scene) => {
    const { cluster, connect, advance } = scene;
    const { leader, followers } = cluster;
    const admin = await connect();
    const verify = await underLoad(scene);

    // A mistyped address is harmless until the node restarts, and another change corrects it.
    await accepted(scene, () => admin.updateMember(followers[0], "typo:1"));
    await expect(admin.updateMember(leader, "typo:1")).rejects.toThrow(
      `member "${followers[0]}" already has the peer address typo:1`,
    );
    await move(scene, admin, followers[0]);

    // The leader keeps its leadership until it is stopped.
    const { term } = await cluster.status(leader);
    await accepted(scene, () => admin.updateMember(leader, "typo:2"));
    await advance(3_000);
    expect(await cluster.status(leader)).toMatchObject({ role: "leader", term });
    await move(scene, admin, leader);

    // The two moved nodes must find each other.
    cluster.kill(followers[1]);
    await admin.put("/after", "1");
    await verify();
  }));

it("a node rejoins after all its peers changed addresses while it was down", () =>
  scenario(async (scene) => {
    const { cluster, connect } = scene;
    const admin = await connect();
    await add(scene, admin, "n4");
    cluster.kill("n4");
    for (const name of ["n1", "n2", "n3"]) await move(scene, admin, name);
    await admin.put("/meanwhile", "1");

    cluster.start("n4");
    expect((await (await connect({ at: "n4" })).get("/meanwhile")).text()).toBe("1");
  }));

it("a node that missed its removal is unready while it reaches no member, and exits once it does", () =>
  scenario(async (scene) => {
    const { cluster, connect, advance, until } = scene;
    const admin = await connect({ session: false });
    await cluster.stop("n3");
    await accepted(scene, () => admin.removeMember("n3").then(() => true));
    for (const name of ["n1", "n2"]) await cluster.stop(name);

    cluster.expectRemoval("n3");
    cluster.start("n3");
    await advance(500);
    const { term } = await cluster.status("n3");
    const local = await connect({ at: "n3", session: false });
    const results = await Promise.allSettled([local.put("/a", "2"), local.get("/a")]);
    expect(results.map(({ status }) => status)).toEqual(["rejected", "rejected"]);
    expect(await cluster.status("n3")).toMatchObject({ term, unreadyReason: expect.any(String) });

    cluster.start(["n1", "n2"]);
    await until(() => cluster.leader !== undefined && !cluster.followers.includes("n3"), 10_000);
  }));
