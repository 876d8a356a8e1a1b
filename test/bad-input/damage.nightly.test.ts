import { cpSync, existsSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from "vitest";
import type { Quorate } from "#sdk";
import { Database } from "../cluster/database.test-support.ts";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { runServer, type ServerEnd } from "../cluster/server-run.ts";
import { eventually } from "../eventually.ts";

/** The first segment of a log that has not been truncated yet. */
const FIRST_SEGMENT = "000000000001.log";

/** Starts a cluster with some history. */
async function startWithHistory(): Promise<LocalCluster> {
  const cluster = await LocalCluster.start({ defaultTimeouts: true });
  try {
    await using client = await cluster.connect({ requestTimeoutMs: 15_000 });
    await client.put("/damage/overwritten", "the first of two versions");
    await client.put("/damage/overwritten", "the second");
    for (let i = 0; i < 50; i++) await client.put(`/damage/${i}`, `value ${i} of some length`);
    await cluster.waitForAgreement();
    return cluster;
  } catch (error) {
    await cluster[Symbol.asyncDispose]();
    throw error;
  }
}

/** Copies a stopped node's data directory, so that each test corrupts the same intact original. */
function keepAside(cluster: LocalCluster, dataDir: string): string {
  const soundDir = join(cluster.dir, "sound");
  cpSync(dataDir, soundDir, { recursive: true });
  return soundDir;
}

function putBack(soundDir: string, dataDir: string): void {
  rmSync(dataDir, { recursive: true });
  cpSync(soundDir, dataDir, { recursive: true });
}

/** Checks that the cluster keeps serving without the corrupted node. */
async function expectOthersToServe(cluster: LocalCluster): Promise<void> {
  // With a session, the write is retried if the stopped node was the leader.
  await using client = await cluster.connect({ requestTimeoutMs: 15_000 });
  await client.put("/damage/after", "1");
}

/** Checks that the server exited with a one-line description of the corruption. */
function expectOneLine({ code, stderr }: ServerEnd, exitCode: number, says: RegExp): void {
  expect(stderr).toMatch(says);
  expect(stderr.trimEnd().split("\n")).toHaveLength(1);
  expect(code).toBe(exitCode);
}

describe("starting a node with corrupt data", () => {
  let cluster: LocalCluster;
  let dataDir: string;
  let soundDir: string;

  beforeAll(async () => {
    cluster = await startWithHistory();
    await cluster.shutDown(2);
    dataDir = cluster.node(2).dataDir;
    soundDir = keepAside(cluster, dataDir);
  });

  beforeEach(() => {
    putBack(soundDir, dataDir);
  });

  afterEach(async () => {
    await expectOthersToServe(cluster);
  });

  afterAll(async () => {
    await cluster[Symbol.asyncDispose]();
  });

  it("refuses to start with a flipped byte in a log entry, and leaves the log unmodified", async () => {
    const file = join(dataDir, "log", FIRST_SEGMENT);
    flipInEntry(file);
    const damaged = readFileSync(file);
    expectOneLine(
      await runServer(cluster.flags(2)),
      1,
      /n3 is damaged: .*000000000001\.log at offset \d+ holds a damaged group: .* holds a later one/,
    );
    expect(readFileSync(file).equals(damaged)).toBe(true);
  });

  it("refuses to start when the middle or end of the log is missing", async () => {
    const file = join(dataDir, "log", FIRST_SEGMENT);
    const sound = readFileSync(file);
    const holed = Buffer.from(sound).fill(0, 2_048, 4_096);
    writeFileSync(file, holed);
    expectOneLine(await runServer(cluster.flags(2)), 1, /is damaged: .* at offset \d+ holds a damaged group/);
    writeFileSync(file, sound.subarray(0, sound.length - 512));
    expectOneLine(await runServer(cluster.flags(2)), 1, /is damaged: .* a part of it is missing/);
  });

  it("refuses to start when the log or state file has an unrecognized format", async () => {
    for (const [name, problem] of [
      [join("log", FIRST_SEGMENT), /is damaged: .* does not begin with a valid group/],
      ["state.db", /is damaged: file is not a database/],
    ] as const) {
      const file = join(dataDir, name);
      const sound = readFileSync(file);
      writeFileSync(file, Buffer.alloc(sound.length, "x"));
      expectOneLine(await runServer(cluster.flags(2)), 1, problem);
      writeFileSync(file, sound);
    }
  });

  it("refuses to start when the state file was partly overwritten or modified", async () => {
    const file = join(dataDir, "state.db");
    const db = new Database(file);
    db.exec("UPDATE change SET value = x'00' WHERE seq = (SELECT max(seq) FROM change)");
    db.close();
    expectOneLine(await runServer(cluster.flags(2)), 1, /state\.db: change \d+ does not match its checksum/);
    const bytes = readFileSync(file);
    bytes.fill(0xff, 8_192, statSync(file).size);
    writeFileSync(file, bytes);
    expectOneLine(await runServer(cluster.flags(2)), 1, /is damaged: /);
  });

  it("refuses to start when only a key's oldest version was modified", async () => {
    const altered = alterOldest(join(dataDir, "state.db"), "/damage/overwritten");
    expectOneLine(
      await runServer(cluster.flags(2)),
      1,
      new RegExp(`n3 is damaged: .*state\\.db: change ${altered} does not match its checksum`),
    );
  });

  it("refuses to start without its log, which holds its vote, or without its identity file", async () => {
    const identity = join(dataDir, "identity.json");
    const kept = readFileSync(identity);
    rmSync(identity);
    expectOneLine(await runServer(cluster.flags(2)), 2, /holds a log but no identity\.json/);
    writeFileSync(identity, kept);
    rmSync(join(dataDir, "log"), { recursive: true });
    expectOneLine(await runServer(cluster.flags(2)), 2, /holds a state but no log/);
    expect(existsSync(join(dataDir, "log"))).toBe(false);
  });

  it("starts again once the intact data directory is restored", async () => {
    cluster.launch(2);
    await cluster.waitForAgreement();
    expect(await cluster.shutDown(2)).toBe(0);
  });
});

describe("corruption while a node is running", () => {
  /** Exceeds the in-memory history, so that the first version is read from disk. */
  const values = Array.from({ length: 40 }, (_, i) => new Uint8Array(1_048_576).fill(i + 1));
  let cluster: LocalCluster;
  let dataDir: string;
  let soundDir: string;
  let first: number;

  beforeAll(async () => {
    cluster = await LocalCluster.start({ nodes: 1, defaultTimeouts: true });
    await using client = await cluster.connect({ session: false });
    first = (await client.put("/big", "first")).revision;
    dataDir = cluster.node(0).dataDir;
    await eventually(() => stateFormatIn(dataDir) >= 9, "a table of large values");
    for (const value of values) await client.put("/big", value);
    await cluster.shutDown(0);
    soundDir = keepAside(cluster, dataDir);
  });

  beforeEach(async () => {
    // The node may still be running after a failed test.
    await cluster.kill(0);
    putBack(soundDir, dataDir);
    cluster.launch(0);
    await cluster.waitForLeader();
  });

  afterAll(async () => {
    await cluster[Symbol.asyncDispose]();
  });

  it.each<[string, (client: Quorate, revision: number) => Promise<unknown>]>([
    ["read", (client, revision) => client.get("/big", { revision, timeoutMs: 5_000 })],
    [
      "serializable read",
      (client, revision) => client.get("/big", { revision, consistency: "serializable" }),
    ],
    ["history", async (client) => await client.history("/big").next()],
  ])("stops and names the file instead of serving a corrupt old version to a %s", async (_, ask) => {
    await using client = await cluster.connect({ session: false });
    // Read a version other than the one to be corrupted, so that the node does not cache an intact copy of
    // it.
    expect((await client.get("/big", { revision: first + 1 }))?.value[0]).toBe(1);

    const logged = cluster.log(0).length;
    const altered = alterOldest(join(dataDir, "state.db"), "/big");
    await expect(ask(client, first)).rejects.toThrow();
    const told = new RegExp(`state\\.db: change ${altered} does not match its checksum`);
    await eventually(() => told.test(cluster.log(0).slice(logged)), "the node to say so");
    await eventually(() => !cluster.isRunning(0), "the node to end");
    expectOneLine(await runServer(cluster.flags(0)), 1, /state\.db: change \d+ does not match its checksum/);
  });

  it("stops instead of serving a corrupt large value, which the scrub detects again after a restart", async () => {
    await using client = await cluster.connect({ session: false });
    const db = new Database(join(dataDir, "state.db"));
    try {
      const alter = "UPDATE large_value SET bytes = x'00' WHERE seq = (SELECT max(seq) FROM change)";
      expect(db.prepare(alter).run().changes).toBe(1);
    } finally {
      db.close();
    }
    await expect(client.get("/big", { timeoutMs: 5_000 })).rejects.toThrow();
    await eventually(() => !cluster.isRunning(0), "the node to end");
    const logged = cluster.log(0).length;
    cluster.launch(0);
    expect(await cluster.waitForEnd(0)).toBe(1);
    expect(cluster.log(0).slice(logged)).toMatch(/state\.db: the value of change \d+ does not match/);
  });
});

it("a node rebuilds a deleted state file from its complete log", async () => {
  await using cluster = await startWithHistory();
  await cluster.kill(2);
  const { dataDir } = cluster.node(2);
  for (const suffix of ["", "-wal", "-shm"]) rmSync(join(dataDir, `state.db${suffix}`), { force: true });
  cluster.launch(2);
  await cluster.waitForAgreement();
  await expectOthersToServe(cluster);
});

it("a member cannot restart on an empty directory, but its replacement receives all data", async () => {
  await using cluster = await startWithHistory();
  await using client = await cluster.connect({ requestTimeoutMs: 15_000 });
  await cluster.shutDown(2);
  rmSync(cluster.node(2).dataDir, { recursive: true });
  const { code, stderr } = await runServer(cluster.flags(2));
  expect(code).toBe(2);
  expect(stderr).toMatch(/has lost its votes and its log/);

  // Replaces the member with one of another name.
  await client.removeMember("n3");
  const added = await cluster.newNode();
  await client.addMember("n4", cluster.peerAddress(added));
  cluster.launch(added);
  await cluster.waitForAgreement();
  await eventually(async () => {
    const promoted = await client.promoteMember("n4").catch(() => undefined);
    return promoted?.learner === false;
  }, "the new member to be promoted");
  await cluster.kill(0);
  expect((await client.get("/damage/0"))?.text()).toBe("value 0 of some length");
  await expectOthersToServe(cluster);
});

function stateFormatIn(dataDir: string): number {
  const db = new Database(join(dataDir, "state.db"));
  try {
    return Number(db.pragma("user_version", { simple: true }));
  } finally {
    db.close();
  }
}

/** Flips a bit in the data of an entry in the middle of the log. */
function flipInEntry(file: string): void {
  const bytes = readFileSync(file);
  const at = bytes.indexOf("value 25 of some length");
  expect(at).toBeGreaterThan(0);
  bytes.writeUInt8(bytes.readUInt8(at) ^ 1, at);
  writeFileSync(file, bytes);
}

/** Flips a bit in the value of a key's oldest change, and returns that change's sequence number. */
function alterOldest(file: string, key: string): number {
  const db = new Database(file);
  try {
    const { seq, value } = db
      .prepare<[Buffer], { seq: number; value: Buffer }>(
        "SELECT seq, value FROM change WHERE key = ? ORDER BY seq LIMIT 1",
      )
      .get(Buffer.from(key)) ?? { seq: 0, value: Buffer.alloc(0) };
    value.writeUInt8(value.readUInt8(0) ^ 0x80, 0);
    db.prepare("UPDATE change SET value = ? WHERE seq = ?").run(value, seq);
    return seq;
  } finally {
    db.close();
  }
}
