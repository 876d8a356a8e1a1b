import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { Quorate } from "#sdk";
import { eventually } from "../eventually.ts";
import { LocalCluster } from "./local-cluster.ts";
import { waitForReadiness } from "./readiness.ts";
import { runServer, ServerRun, withFlags } from "./server-run.ts";

/** Converts an initial member's flags to those of a joining node. */
function joining(cluster: LocalCluster, index: number): string[] {
  const others = cluster.endpoints.filter((_, i) => i !== index);
  return withFlags(cluster.flags(index), { "initial-cluster": "", join: others.join(",") }).filter(
    (flag, i, flags) => flag !== "--initial-cluster" && flags[i - 1] !== "--initial-cluster",
  );
}

/** Kills a follower and deletes its data. Returns its index. */
async function loseDisk(cluster: LocalCluster): Promise<number> {
  // The two remaining nodes must already have been in contact with each other.
  await cluster.waitForMembers();
  const lost = ((await cluster.waitForLeader()) + 1) % cluster.size;
  await cluster.kill(lost);
  empty(cluster.node(lost).dataDir);
  return lost;
}

function empty(dir: string): void {
  rmSync(dir, { recursive: true });
  mkdirSync(dir);
}

async function roleOf(quorate: Quorate, name: string): Promise<string | undefined> {
  const member = (await quorate.members()).find((each) => each.name === name);
  return member === undefined ? undefined : member.learner ? "learner" : "voter";
}

it("an initial member that lost its disk can return only as a new member, and its failed starts do not prevent that", async () => {
  await using cluster = await LocalCluster.start();
  await using quorate = await cluster.connect();
  const lost = await loseDisk(cluster);
  const { name, dataDir } = cluster.node(lost);

  // It cannot rejoin as itself, nor as a duplicate member.
  const rejoined = await runServer(joining(cluster, lost));
  expect(rejoined.stderr).toMatch(
    /is one of the first members of the cluster, which may have voted already.*quorate member replace/,
  );
  expect(rejoined.code).toBe(2);
  expect(readdirSync(dataDir)).toEqual([]);
  await expect(quorate.addMember(name, cluster.peerAddress(lost))).rejects.toThrow(
    /a member .* already exists/,
  );
  expect(await roleOf(quorate, name)).toBe("voter");

  // After its removal, a supervisor keeps restarting the node with its old flags. The directory stays empty.
  await quorate.removeMember(name);
  for (let round = 0; round < 2; round++) {
    const { code, stderr } = await runServer(cluster.flags(lost));
    expect(code).toBe(2);
    expect(stderr).toMatch(
      new RegExp(`member "${name}" .* was removed from the cluster.*quorate member add ${name}`),
    );
    expect(stderr).toContain(dataDir);
    expect(readdirSync(dataDir)).toEqual([]);
  }

  // With unreachable peers, it stores an identity that never joins the cluster. A join discards that.
  let port = 0;
  const nowhere = withFlags(cluster.flags(lost), {
    "initial-cluster":
      cluster.flags(lost)[5]?.replace(/127\.0\.0\.1:\d+/g, () => `127.0.0.1:${++port}`) ?? "",
  });
  {
    await using waiting = new ServerRun(nowhere);
    await waiting.says(/a new cluster needs all its members/);
  }
  expect(readdirSync(dataDir)).toContain("identity.json");
  await quorate.addMember(name, cluster.peerAddress(lost));
  await using node = new ServerRun(joining(cluster, lost));
  await node.says(new RegExp(`forgetting member .*${name}.*, which never joined the cluster`));
  await eventually(async () => (await cluster.tryStatus(lost))?.role === "learner", "the learner to join");
});

describe("the sole founder of a cluster that has grown", () => {
  it("a cluster's only initial member, once wiped, is rejected at startup with --join, or else on first peer contact", async () => {
    await using cluster = await LocalCluster.start({ nodes: 1, defaultTimeouts: true });
    await using quorate = await cluster.connect({ session: false, requestTimeoutMs: 20_000 });
    for (let added = 0; added < 2; added++) {
      const index = await cluster.newNode();
      const { name } = cluster.node(index);
      await quorate.addMember(name, cluster.peerAddress(index));
      cluster.launch(index);
      const promoted = (): Promise<boolean> =>
        quorate.promoteMember(name).then(
          () => true,
          () => false,
        );
      await eventually(promoted, `${name} to get its vote`);
    }
    await cluster.kill(0);
    {
      await using node = new ServerRun(joining(cluster, 0));
      await node.says(/--join ignored/);
      await eventually(async () => (await cluster.tryStatus(0))?.role === "follower", "n1 to be back");
    }
    const { dataDir } = cluster.node(0);
    empty(dataDir);
    const refused = await runServer(joining(cluster, 0));
    expect(refused).toMatchObject({
      code: 2,
      stderr: expect.stringMatching(/is one of the first members of the cluster/),
    });
    expect(readdirSync(dataDir)).toEqual([]);
    cluster.launch(0);
    expect(await cluster.waitForEnd(0)).toBe(2);
    expect(cluster.log(0)).toMatch(/formed a second cluster.*quorate member replace n1/);

    await Promise.all([cluster.kill(1), cluster.kill(2)]);
    const restarted = await runServer(cluster.flags(0));
    expect(restarted).toMatchObject({ code: 2, stderr: expect.stringMatching(/delete .*survivor\.txt/) });
    expect(restarted.log).not.toContain('"serving"');
    rmSync(join(dataDir, "survivor.txt"));
    cluster.launch(0);
    await waitForReadiness(cluster, 0);
  });
});

describe("a node started with --join", () => {
  it("a rejected join leaves no files, and succeeds once the member is added", async () => {
    await using cluster = await LocalCluster.start({ nodes: 1 });
    await using quorate = await cluster.connect();
    const index = await cluster.newNode();
    const { name, dataDir } = cluster.node(index);
    const first = await runServer(cluster.flags(index));
    expect(first).toMatchObject({ code: 2, stderr: expect.stringMatching(/there is no member "n2"/) });
    expect(existsSync(dataDir)).toBe(false);
    await quorate.addMember(name, cluster.peerAddress(index));
    cluster.launch(index);
    await eventually(async () => (await cluster.tryStatus(index))?.role === "learner", "the learner to join");
    // After joining, the node logs that it ignores the option.
    await cluster.kill(index);
    cluster.launch(index);
    await eventually(
      () => /--join ignored: .* already belongs to member ..n2/.test(cluster.log(index)),
      "a warning",
    );
    await cluster.waitForAgreement();
  });
});

/** Returns a node's flags, adapted for a second process on the same machine. */
function elsewhere(cluster: LocalCluster, index: number, dataDir: string): string[] {
  const free = "127.0.0.1:0";
  return withFlags(cluster.flags(index), {
    "data-dir": dataDir,
    "client-listen": free,
    "peer-listen": free,
    "http-listen": free,
    "client-advertise": "127.0.0.1:1",
  });
}

/** Starts a node, and waits until every other node has recorded this restart. */
async function launchAndBeHeard(cluster: LocalCluster, index: number): Promise<void> {
  const { memberId, starts: before } = identityOf(cluster.node(index).dataDir);
  const starts = before + 1;
  cluster.launch(index);
  await eventually(() => {
    const others = Array.from({ length: cluster.size }, (_, i) => i).filter((i) => i !== index);
    return others.every((i) => {
      const notes = JSON.parse(readFileSync(join(cluster.node(i).dataDir, "peers.json"), "utf8"));
      return notes.lives?.[memberId]?.startsWith(`${starts}-`) === true;
    });
  }, `all to have heard of start ${starts}`);
}

function identityOf(dataDir: string): { memberId: number; starts: number; standing: string } {
  return JSON.parse(readFileSync(join(dataDir, "identity.json"), "utf8"));
}

describe("a copy of a data directory", () => {
  let cluster: LocalCluster;
  beforeAll(async () => {
    cluster = await LocalCluster.start({ defaultTimeouts: true });
  });
  afterAll(() => cluster?.[Symbol.asyncDispose]());

  it("a copied data directory cannot run alongside its original, however often it is started", async () => {
    await cluster.kill(1);
    const copy = join(cluster.dir, "copy");
    cpSync(cluster.node(1).dataDir, copy, { recursive: true });
    await launchAndBeHeard(cluster, 1);
    const first = await runServer(elsewhere(cluster, 1, copy));
    expect(first.code).toBe(2);
    expect(first.stderr).toMatch(
      /copy is not the newest directory of member .*has already connected from another process.*quorate member replace n2/,
    );
    expect(identityOf(copy).standing).toBe("disowned");
    expect(await runServer(elsewhere(cluster, 1, copy))).toMatchObject({
      code: 2,
      stderr: expect.stringMatching(/is not the newest directory of member "n2"/),
    });
    await cluster.waitForAgreement();
    expect(identityOf(cluster.node(1).dataDir).standing).toBe("formed");
  });

  it("a stale copy cannot replace a newer data directory, even after the other nodes restart", async () => {
    await cluster.kill(2);
    const copy = join(cluster.dir, "stale");
    const { dataDir } = cluster.node(2);
    cpSync(dataDir, copy, { recursive: true });
    for (let round = 0; round < 2; round++) {
      await launchAndBeHeard(cluster, 2);
      await cluster.kill(2);
    }
    for (const index of [0, 1]) {
      await cluster.kill(index);
      cluster.launch(index);
    }
    await cluster.waitForLeader();
    empty(dataDir);
    cpSync(copy, dataDir, { recursive: true });
    cluster.launch(2);
    expect(await cluster.waitForEnd(2)).toBe(2);
    expect(cluster.log(2)).toMatch(/start 3 of its data directory; the caller is start 2/);
    await cluster.waitForAgreement();
  });
});
