// The backups and the audit log that a node keeps by default, and the disk that they share with it.
import { randomBytes } from "node:crypto";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { beforeEach, describe, expect, it } from "vitest";
import { cli } from "../cli/cli-run.ts";
import { eventually } from "../eventually.ts";
import { LocalCluster } from "./local-cluster.ts";
import { SmallDisk } from "./small-disk.ts";

const MiB = 2 ** 20;
const env = { QUORATE_BACKUP_DIR: undefined };
const backupsIn = (data) =>
  existsSync(join(data, "backups"))
    ? readdirSync(join(data, "backups"))
        .filter((name) => name.endsWith(".quorate"))
        .sort()
    : [];

it("a node makes backups, and keeps an audit log from when the cluster has users", async () => {
  await using cluster = await LocalCluster.start({ nodes: 1, env });
  const { dataDir } = cluster.node(0);
  await eventually(() => backupsIn(dataDir).length > 0, "a backup");
  await cli(["put", "/open", "1"], cluster);
  expect((await cli(["audit", "/open"], cluster)).stderr).toContain("n1 has no audit file");

  await using open = await cluster.connect();
  const { token } = await open.auth.enable();
  await using root = await cluster.connect({ token });
  await root.put("/secured", "1");
  await root.auth.disable();
  await cluster.shutDown(0);
  const lines = readFileSync(join(dataDir, "audit.log"), "utf8");
  for (const call of ["/Enable", "/secured", "/Disable"]) expect(lines).toContain(call);
  expect(lines).not.toContain("/open");
});

it("a node deletes what killed commands and backups have left in its data directory", async () => {
  await using cluster = await LocalCluster.start({ nodes: 1, env });
  const { dataDir } = cluster.node(0);
  const { historyId } = await cluster.answer(0);
  await eventually(() => backupsIn(dataDir).length > 0, "a backup");
  await cluster.kill(0);
  const left = [`backups/${historyId}-n1.part`, "quorate-inspect-Ab12Cd/state.db"].map((name) =>
    join(dataDir, name),
  );
  mkdirSync(join(dataDir, "quorate-inspect-Ab12Cd"));
  for (const file of left) writeFileSync(file, "a copy");
  cluster.launch(0);
  await eventually(() => !left.some(existsSync), "the copies to be deleted");
});

describe.runIf(SmallDisk.isPossible)("on a small disk", () => {
  /** With this reserve, a node wants 84 MiB free, and the size of its state. */
  const reserve = ["--disk-space-min-bytes", "16MiB"];
  let disk: SmallDisk;
  let data = "";

  beforeEach(() => {
    disk = new SmallDisk(mkdtempSync(join(tmpdir(), "quorate-small-")), 256 * MiB);
    data = join(disk.path, "data");
    return () => {
      disk[Symbol.dispose]();
      rmSync(disk.path, { recursive: true });
    };
  });

  /** Writes files as if each were an hour older than the next. */
  function leave(names, bytes) {
    mkdirSync(join(data, "backups"), { recursive: true });
    for (const [at, name] of names.entries()) {
      const time = new Date(Date.now() - (names.length - at) * 3_600_000);
      writeFileSync(join(data, name), Buffer.alloc(bytes));
      utimesSync(join(data, name), time, time);
    }
    return () => names.filter((name) => existsSync(join(data, name)));
  }
  const backup = (history, day) => `backups/quorate-${history.repeat(16)}-2026010${day}T000000Z.quorate`;

  /** Starts three nodes, of which only the last, a follower, is on the small disk. */
  async function withSmallFollower(flags = []) {
    const cluster = await LocalCluster.start({
      env,
      flags: (name) => [
        ...flags,
        ...(name === "n3" ? ["--data-dir", data, "--leader-priority", "0", ...reserve] : []),
      ],
    });
    await eventually(async () => (await cluster.waitForLeader()) !== 2, "another leader");
    return cluster;
  }

  it("a follower deletes the oldest files first, and keeps the newest backup of each history", async () => {
    await using cluster = await withSmallFollower();
    const names = [
      backup("a", 1),
      "audit.log.2",
      backup("b", 2),
      backup("a", 3),
      "audit.log.1",
      backup("a", 4),
      "notes",
    ];
    const left = leave(names, 12 * MiB);
    expect(left()).toEqual(names);
    disk.fillBut(68 * MiB);
    await eventually(() => left().length < names.length - 1, "files to be deleted");
    expect(await cluster.answer(2)).toMatchObject({ diskLow: false });
    expect(left()).toEqual(names.slice(2));

    disk.makeRoom();
    disk.fillBut(20 * MiB);
    await eventually(() => left().length === 3, "all old files to be deleted");
    expect(left()).toEqual([backup("b", 2), backup("a", 4), "notes"]);
  });

  it("a node starts on a disk that has filled while it was down", async () => {
    await using cluster = await LocalCluster.start({
      nodes: 1,
      env,
      flags: ["--data-dir", data, ...reserve],
    });
    await cluster.shutDown(0);
    leave(["audit.log.2", "audit.log.1"], 40 * MiB);
    disk.fill();
    cluster.launch(0);
    expect((await cli(["put", "/key", "1", "--timeout", "1m"], cluster)).code).toBe(0);
    expect(cluster.log(0)).not.toContain("low on disk space");
  });

  it("a follower makes room for a snapshot that is far larger than its own state", async () => {
    await using cluster = await withSmallFollower(["--log-bytes-kept", "2MiB"]);
    await cluster.shutDown(2);
    await using client = await cluster.connect();
    for (let at = 0; at < 110; at++) await client.put(`/large/${at}`, randomBytes(MiB));
    const left = leave(["audit.log.3", "audit.log.2", "audit.log.1"], 40 * MiB);
    disk.fillBut(100 * MiB);
    cluster.launch(2);
    await eventually(async () => (await cluster.tryStatus(2))?.keyCount === 110, "the snapshot");
    expect(left().length).toBeLessThan(3);
  });

  it("a node deletes no backup that may be another cluster's, and none for a copy that it has made", async () => {
    const shared = join(disk.path, "shared");
    const flags = ["--data-dir", data, ...reserve, "--backup-dir", shared];
    await using cluster = await LocalCluster.start({ nodes: 1, flags });
    await using client = await cluster.connect();
    // These values compress well, because the disk has no room for a backup of their full size.
    for (let at = 0; at < 24; at++) await client.put(`/large/${at}`, Buffer.alloc(MiB));
    await eventually(() => cluster.log(0).includes("made a backup"), "the first backup");
    const others = [1, 2].map((day) => backup("a", day).replace("backups", "../shared"));
    const left = leave([...others, "audit.log.1"], 9 * MiB);
    const pieces = client.saveSnapshot();
    await pieces.next();
    // Less than the node would want if it had no copy yet.
    disk.fillBut(94 * MiB);
    await sleep(2_500);
    expect(left()).toHaveLength(3);
    await pieces.return();
    disk.makeRoom();
    disk.fillBut(30 * MiB);
    await eventually(() => left().length < 3, "the audit file to be deleted");
    expect(left()).toEqual(others);
  });

  it("a node makes no backup that would leave no room for a copy of its state", async () => {
    const flags = ["--data-dir", data, ...reserve, "--log-bytes-kept", "2MiB"];
    await using cluster = await LocalCluster.start({ nodes: 1, flags });
    await using client = await cluster.connect();
    for (let at = 0; at < 70; at++) await client.put(`/large/${at}`, randomBytes(MiB));
    await cluster.shutDown(0);
    // Enough for the backup, but not for a copy too, even if the log shrinks at the start.
    disk.fillBut(100 * MiB);
    cluster.launch(0, ["--backup-dir", join(data, "backups")]);
    await eventually(() => /the backup failed|made a backup/.test(cluster.log(0)), "an attempt");
    expect(backupsIn(data)).toEqual([]);
  });

  it("a node keeps serving through more backups than its disk holds", async () => {
    const flags = ["--data-dir", data, ...reserve, "--backup-every-ms", "1000"];
    await using cluster = await LocalCluster.start({ nodes: 1, env, flags });
    await using client = await cluster.connect();
    for (let at = 0; at < 16; at++) await client.put(`/large/${at}`, randomBytes(MiB));
    const count = (text) => cluster.log(0).split(text).length - 1;
    for (let deleted = 0; deleted < 5; deleted = count("deleted an old file")) {
      const made = count("made a backup");
      await client.put("/small", String(made));
      await eventually(() => count("made a backup") > made, "the next backup");
    }
    expect(cluster.log(0)).not.toMatch(/low on disk space|the backup failed/);
    expect(
      (await cli(["snapshot", "save", join(cluster.dir, "copy"), "--timeout", "1m"], cluster)).code,
    ).toBe(0);
    await cluster.shutDown(0);
    expect((await cli(["backup", "verify", join(data, "backups", backupsIn(data).at(-1))])).stdout).toContain(
      "17 keys",
    );
  });
});
