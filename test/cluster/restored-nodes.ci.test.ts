import { readdirSync, rmSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, expect, it } from "vitest";
import { cli } from "../cli/cli-run.ts";
import { eventuallyPasses } from "../eventually.ts";
import { unusedPort } from "../free-ports.ts";
import { InitCluster } from "./init-cluster.ts";

let cluster: InitCluster;

async function succeeds(running): Promise<string> {
  const { code, stdout, stderr } = await running;
  expect(code, stderr).toBe(0);
  return stdout;
}

const target = (name: string): string[] => [
  ...["--to", cluster.path(name, "data"), "--in-place"],
  ...["--name", name, "--peer-address", cluster.address(name, "peer")],
];

async function restore(name: string, ...flags: string[]): Promise<void> {
  await cluster.stop(name);
  await succeeds(cli(["snapshot", "restore", cluster.path("saved.snapshot"), ...target(name), ...flags]));
}

const isBackup = (file): boolean => file.endsWith(".quorate");
const stopAll = () => Promise.all(cluster.names.map((name) => cluster.stop(name)));
const voters = async () =>
  (await succeeds(cluster.admin("member", "list"))).match(/^n\d(?=.*\b(?:voter|leader)\b)/gm)?.sort();

beforeAll(async () => {
  cluster = await InitCluster.serving(3);
  await succeeds(cluster.admin("put", "/a", "saved"));
  await succeeds(cluster.admin("snapshot", "save", cluster.path("saved.snapshot")));
  await succeeds(cluster.admin("put", "/a", "later"));
});
afterAll(() => cluster?.[Symbol.asyncDispose]());

it("nodes that are restored one after the other wait for the old cluster to stop, and then form one cluster", async () => {
  await using old = await cluster.connect();
  const { historyId } = old;
  await old.close();
  await restore("n1");
  const backups = () => readdirSync(cluster.path("n1/data"), { recursive: true }).filter(isBackup);
  const oldBackups = backups();
  await cluster.start("n1").says(/waiting for n2, n3 to stop/);
  const atWaiting = ["--endpoints", cluster.address("n1", "client"), "--timeout", "5s"];
  expect((await cluster.admin("put", "/b", "second cluster", ...atWaiting)).code).toBe(3);
  expect(backups()).toEqual(oldBackups);
  expect(await succeeds(cluster.admin("get", "/a"))).toContain("later");

  await restore("n3");
  await cluster.start("n3").says(/the cluster that made this node's snapshot still runs on n2/);
  await restore("n2");
  cluster.start("n2");
  await eventuallyPasses(async () => expect(await voters()).toEqual(cluster.names));
  expect(await succeeds(cluster.admin("get", "/a"))).toContain("saved");

  await using restored = await cluster.connect();
  for (const name of cluster.names)
    expect((await restored.status(cluster.address(name, "client"))).continues).toEqual([historyId]);

  await cluster.stop("n1");
  cluster.start("n1");
  await cluster.ready();
});

it("no node but the first serves a snapshot while it is alone, unless it was chosen", async () => {
  await stopAll();
  await restore("n2");
  await cluster.start("n2").says(/only n1 starts a cluster from a snapshot/);
  await cluster.stop("n2");
  for (const flags of [[], ["--initial-cluster", ""]])
    await cluster.start("n2", ["--auto-replace", "off", ...flags]).says(/only n1 starts.*--only-node/);

  await restore("n2", "--only-node");
  cluster.start("n2");
  expect(await succeeds(cluster.admin("get", "/a"))).toContain("saved");
});

it("a recovered node does not serve beside another one, except as a drill in a scope of its own", async () => {
  await succeeds(cli(["recover", "--from", cluster.path("n3/data"), "--yes", ...target("n3")]));
  await cluster.start("n3").says(/waiting for n2 to stop/);
  await cluster.stop("n3");
  cluster.start("n3", ["--cluster-scope", "drill"]);
  const at = (name: string) => ["--endpoints", cluster.address(name, "client")];
  await succeeds(cluster.admin("put", "/a", "drill", ...at("n3")));
  expect(await succeeds(cluster.admin("get", "/a", ...at("n2")))).toContain("saved");
});

it("a node warns when it discards a newer snapshot than the one that started the cluster", async () => {
  await using mixed = await InitCluster.serving(3);
  for (const name of ["n1", "n2"]) {
    await succeeds(mixed.admin("put", "/a", name));
    await succeeds(mixed.admin("snapshot", "save", mixed.path(`${name}.snapshot`)));
  }
  await Promise.all(mixed.names.map((name) => mixed.stop(name)));
  for (const name of ["n1", "n2"]) {
    const place = [
      "--to",
      mixed.path(name, "data"),
      "--name",
      name,
      "--peer-address",
      mixed.address(name, "peer"),
    ];
    await succeeds(cli(["snapshot", "restore", mixed.path(`${name}.snapshot`), "--in-place", ...place]));
  }
  mixed.start("n1");
  await mixed.start("n2").says(/discarding this node's snapshot of revision \d+: .* of revision \d+/);
});

it("nodes that were left with the old data exit, instead of serving beside the restored one", async () => {
  await using left = await InitCluster.serving(3);
  const snapshot = left.path("saved.snapshot");
  await succeeds(left.admin("snapshot", "save", snapshot));
  await succeeds(left.admin("put", "/a", "later"));
  await Promise.all(left.names.map((name) => left.stop(name)));
  const place = ["--to", left.path("n1/data"), "--name", "n1", "--peer-address", left.address("n1", "peer")];
  await succeeds(cli(["snapshot", "restore", snapshot, "--in-place", ...place]));
  await left.start("n1").says(/serving/);
  await Promise.all(
    ["n2", "n3"].map((name) => left.start(name).says(/n1 at \S+ serves a cluster that was restored/)),
  );

  // The refusal changes nothing, so the operator can still return to the old cluster.
  await Promise.all(left.names.map((name) => left.stop(name)));
  for (const name of ["n2", "n3"]) left.start(name);
  expect(await succeeds(left.admin("get", "/a"))).toContain("later");
});

it("nodes of the empty cluster that formed after a loss of all data do not serve beside the restored one", async () => {
  await using lost = await InitCluster.serving(3);
  const snapshot = lost.path("saved.snapshot");
  const stop = () => Promise.all(lost.names.map((name) => lost.stop(name)));
  await succeeds(lost.admin("snapshot", "save", snapshot));
  await stop();
  for (const name of lost.names) rmSync(lost.path(name, "data"), { recursive: true });
  for (const name of lost.names) lost.start(name);
  await lost.ready();
  await stop();
  const place = ["--to", lost.path("n1/data"), "--name", "n1", "--peer-address", lost.address("n1", "peer")];
  await succeeds(cli(["snapshot", "restore", snapshot, "--in-place", ...place]));
  await lost.start("n1").says(/serving/);
  await lost.start("n2").says(/n1 at \S+ serves a cluster that was restored/);
});

it("a restored node that is still the only voter waits after a restart, if the old cluster has come back", async () => {
  await using left = await InitCluster.serving(3);
  const snapshot = left.path("saved.snapshot");
  await succeeds(left.admin("snapshot", "save", snapshot));
  await Promise.all(left.names.map((name) => left.stop(name)));
  const place = ["--to", left.path("n1/data"), "--name", "n1", "--peer-address", left.address("n1", "peer")];
  await succeeds(cli(["snapshot", "restore", snapshot, "--in-place", ...place]));
  await left.start("n1").says(/"serving"/);
  await left.stop("n1");

  await Promise.all(["n2", "n3"].map((name) => left.start(name).says(/"serving"/)));
  await succeeds(left.admin("put", "/a", "later"));
  const restarted = left.start("n1");
  await restarted.says(/waiting for n2, n3 to stop/);
  // The old cluster may only be restarting a node.
  await left.stop("n3");
  // Long enough for n2 to lose its leader, and for n1 to ask again.
  await sleep(5_000);
  left.start("n3");
  await succeeds(left.admin("get", "/a", "--endpoints", left.address("n3", "client")));
  await Promise.all(["n2", "n3"].map((name) => left.stop(name)));
  await restarted.says(/"serving"/);

  // One old node that returns has no quorum.
  await left.stop("n1");
  await left.start("n2").says(/"serving"/);
  await left.start("n1").says(/"serving"/);
});

it("the restored founder of a grown cluster waits for members that its options do not list", async () => {
  await using grown = await InitCluster.write(2);
  const peer = (name: string): string => grown.address(name, "peer");
  const founding = ["--auto-replace", "off", "--initial-cluster", `n1=${peer("n1")}`];
  const snapshot = grown.path("saved.snapshot");
  grown.start("n1", founding);
  await succeeds(grown.admin("member", "add", "n2", peer("n2")));
  grown.start("n2", [
    "--auto-replace",
    "off",
    "--initial-cluster",
    "",
    "--join",
    grown.address("n1", "client"),
  ]);
  await eventuallyPasses(() => succeeds(grown.admin("member", "promote", "n2")));
  await succeeds(grown.admin("snapshot", "save", snapshot));
  const restoreAt = async (address: string) => {
    await grown.stop("n1");
    const place = ["--to", grown.path("n1/data"), "--name", "n1", "--peer-address", address];
    await succeeds(cli(["snapshot", "restore", snapshot, "--in-place", ...place]));
    return grown.start("n1", founding);
  };
  await (await restoreAt(peer("n1"))).says(/waiting for n2 to stop/);

  // At an address that no member had, it is a drill.
  await (await restoreAt(`127.0.0.1:${await unusedPort()}`)).says(/"serving"/);
});

it("the founder of a cluster that has grown from one node forms no second one after it has lost its disk", async () => {
  await using grown = await InitCluster.write(2);
  const peer = (name: string): string => grown.address(name, "peer");
  const founding = [
    ...["--auto-replace", "off", "--initial-cluster", `n1=${peer("n1")}`],
    ...["--peer-listen", peer("n1").replace(/.*:/, "0.0.0.0:")],
  ];
  grown.start("n1", founding);
  const elsewhere = peer("n2").replace(/\d+$/, String(await unusedPort()));
  await succeeds(grown.admin("member", "add", "n2", elsewhere));
  const joining = ["--initial-cluster", "", "--join", grown.address("n1", "client")];
  grown.start("n2", ["--auto-replace", "off", "--peer-listen", elsewhere, ...joining]);
  await eventuallyPasses(() => succeeds(grown.admin("member", "promote", "n2")));

  await grown.stop("n1");
  rmSync(grown.path("n1/data"), { recursive: true });
  await grown.start("n1", founding).says(/this node has no data, and the cluster continues on n2/);
});

it("neither does that founder if its cluster was restored from a snapshot before it grew", async () => {
  await using grown = await InitCluster.write(2);
  const peer = (name: string): string => grown.address(name, "peer");
  const founding = ["--initial-cluster", `n1=${peer("n1")}`];
  const snapshot = grown.path("saved.snapshot");
  grown.start("n1", founding);
  await eventuallyPasses(() => succeeds(grown.admin("snapshot", "save", snapshot)));
  await grown.stop("n1");
  const place = ["--to", grown.path("n1/data"), "--in-place", "--name", "n1", "--peer-address", peer("n1")];
  await succeeds(cli(["snapshot", "restore", snapshot, ...place]));
  grown.start("n1", founding);
  await succeeds(grown.admin("member", "add", "n2", peer("n2")));
  grown.start("n2", [...founding, "--added-members", `n2=${peer("n2")}`]);
  await eventuallyPasses(() => succeeds(grown.admin("member", "promote", "n2")));

  await grown.stop("n1");
  rmSync(grown.path("n1/data"), { recursive: true });
  await grown.start("n1", founding).says(/this node has no data, and the cluster continues on n2/);
});
