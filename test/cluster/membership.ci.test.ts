import { readFileSync, rmSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { MembershipRefused, type Quorate } from "#sdk";
import { eventually } from "../eventually.ts";
import { grow } from "./growth.ts";
import { Load } from "./load.ts";
import { LocalCluster } from "./local-cluster.ts";

const CLIENTS = 4;

async function underLoad(cluster: LocalCluster): Promise<Load> {
  const clients = Array.from({ length: CLIENTS }, () =>
    cluster.connect({ requestTimeoutMs: 20_000, sessionTtlMs: 30_000 }),
  );
  return new Load(await Promise.all(clients));
}

/** Waits for a log line. A process's last output may reach the file shortly after it exits. */
async function said(cluster: LocalCluster, index: number, pattern: RegExp): Promise<void> {
  await eventually(() => pattern.test(cluster.log(index)), `the log to say ${pattern}`);
}

async function voters(quorate: Quorate): Promise<string[]> {
  return (await quorate.members()).filter(({ learner }) => !learner).map(({ name }) => name);
}

describe("a cluster under load", () => {
  it("a cluster grows from three nodes to five and shrinks to a different three, without losing an acknowledged write", async () => {
    await using cluster = await LocalCluster.start({ defaultTimeouts: true });
    await using quorate = await cluster.connect({ requestTimeoutMs: 20_000 });
    await using load = await underLoad(cluster);
    await grow(cluster, quorate);
    const fifth = await grow(cluster, quorate);
    expect(await voters(quorate)).toEqual(["n1", "n2", "n3", "n4", "n5"]);

    // The removed members may include the leader, which exits like any other node.
    for (const index of [0, 1]) {
      const ended = cluster.waitForEnd(index);
      await quorate.removeMember(cluster.node(index).name);
      expect(await ended).toBe(0);
    }
    expect(await voters(quorate)).toEqual(["n3", "n4", "n5"]);
    const before = load.count;
    await eventually(() => load.count > before + 50, "increments by the three others");
    await load.stopAndVerify();
    await cluster.waitForAgreement();

    // A node that joined restarts from its stored identity.
    await cluster.kill(fifth);
    cluster.launch(fifth);
    await cluster.waitForAgreement();
    // A removed node refuses to restart.
    cluster.launch(0);
    expect(await cluster.waitForEnd(0)).toBe(2);
    await said(cluster, 0, /belongs to a member that was removed/);
  });
});

describe("a node that lost its disk", () => {
  it("a node that lost its disk is rejected with advice, and can be replaced by a new member", async () => {
    await using cluster = await LocalCluster.start({ defaultTimeouts: true });
    await using quorate = await cluster.connect({ requestTimeoutMs: 20_000 });
    await using load = await underLoad(cluster);
    await eventually(() => load.count > 20, "some increments");
    const leader = await cluster.waitForLeader();
    const lost = (leader + 1) % cluster.size;
    const { name, dataDir } = cluster.node(lost);
    await cluster.kill(lost);
    rmSync(dataDir, { recursive: true });

    cluster.launch(lost);
    expect(await cluster.waitForEnd(lost)).toBe(2);
    await said(
      cluster,
      lost,
      /this node's data directory is new, but n\d knows a different one for this member/,
    );
    await said(cluster, lost, /quorate member replace/);

    await quorate.removeMember(name);
    await grow(cluster, quorate);
    expect(await voters(quorate)).toEqual(["n1", "n2", "n3", "n4"].filter((other) => other !== name));
    await load.stopAndVerify();
    await cluster.waitForAgreement();
  });

  it("a node that joined later is also rejected after losing its disk", async () => {
    await using cluster = await LocalCluster.start({ nodes: 1, defaultTimeouts: true });
    await using quorate = await cluster.connect({ requestTimeoutMs: 20_000 });
    const index = await cluster.newNode();
    const { name, dataDir } = cluster.node(index);

    cluster.launch(index);
    expect(await cluster.waitForEnd(index)).toBe(2);
    await said(cluster, index, /there is no member "n2": add it first/);

    await quorate.addMember(name, cluster.peerAddress(index));
    cluster.launch(index);
    await eventually(async () => (await cluster.tryStatus(index))?.role === "learner", "the learner to join");
    await cluster.kill(index);
    rmSync(dataDir, { recursive: true });
    cluster.launch(index);
    expect(await cluster.waitForEnd(index)).toBe(2);
    await said(cluster, index, /has already joined with another data directory/);
  });
});

describe("a learner", () => {
  it("a learner serves reads and forwards writes, but counts towards the quorum only after promotion", async () => {
    await using cluster = await LocalCluster.start({ nodes: 1, defaultTimeouts: true });
    await using quorate = await cluster.connect({ requestTimeoutMs: 20_000 });
    await quorate.put("/before", "1");
    const index = await cluster.newNode();
    const { name } = cluster.node(index);
    const address = cluster.peerAddress(index);
    const added = await quorate.addMember(name, address);
    // Adding a member is idempotent, in case the response was lost.
    expect(await quorate.addMember(name, address)).toEqual(added);
    await expect(quorate.addMember(name, "127.0.0.1:1")).rejects.toThrow(MembershipRefused);
    await expect(quorate.promoteMember(name)).rejects.toThrow(MembershipRefused);
    await expect(quorate.transferLeadership(name)).rejects.toThrow(/learner|no member/);
    await expect(quorate.removeMember("n9")).rejects.toThrow(/no member "n9"/);
    await expect(quorate.removeMember("n1")).rejects.toThrow(/last voter/);

    cluster.launch(index);
    await eventually(async () => (await cluster.tryStatus(index))?.role === "learner", "the learner to join");
    await using local = await cluster.connectTo(index, { requestTimeoutMs: 20_000 });
    expect((await local.get("/before"))?.text()).toBe("1");
    await local.put("/through", "the learner");
    expect((await quorate.get("/through"))?.text()).toBe("the learner");
    // The learner forwards this request to the leader.
    expect(await voters(local)).toEqual(["n1"]);

    // The single voter keeps serving without the learner.
    await cluster.kill(index);
    await quorate.put("/alone", "1");
    cluster.launch(index);
    await cluster.waitForAgreement();
    await local.promoteMember(name);
    expect(await voters(quorate)).toEqual(["n1", "n2"]);
    const ended = cluster.waitForEnd(0);
    await local.removeMember("n1");
    expect(await ended).toBe(0);
    await using rest = await cluster.connectTo(index);
    expect(await voters(rest)).toEqual(["n2"]);
    expect((await rest.get("/alone"))?.text()).toBe("1");
  });
});

describe("a new cluster", () => {
  it("a new cluster waits for all initial members, and logs which are missing", async () => {
    await using cluster = await LocalCluster.start({ nodes: 2, defaultTimeouts: true });
    await cluster.kill(0);
    await cluster.kill(1);
    for (const i of [0, 1]) rmSync(cluster.node(i).dataDir, { recursive: true });
    cluster.launch(0);
    const readyz = `http://127.0.0.1:${cluster.node(0).httpPort}/readyz`;
    await eventually(async () => {
      const answer = await fetch(readyz).catch(() => undefined);
      return answer?.status === 503 && /waiting for n2/.test(await answer.text());
    }, "n1 to say for whom it waits");
    expect((await cluster.answer(0)).role).toBe("follower");
    cluster.launch(1);
    await cluster.waitForLeader();
    const identity = JSON.parse(readFileSync(`${cluster.node(0).dataDir}/identity.json`, "utf8"));
    expect(identity).toMatchObject({ name: "n1", standing: "formed" });
  });
});
