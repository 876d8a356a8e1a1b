import { rm } from "node:fs/promises";
import { join } from "node:path";
import { cli } from "../cli/cli-run.ts";
import type { LocalCluster } from "../cluster/local-cluster.ts";
import { eventually } from "../eventually.ts";

async function quorate(cluster: LocalCluster, ...args: string[]): Promise<void> {
  const { code, stderr } = await cli(args, cluster);
  if (code !== 0) throw new Error(`quorate ${args.join(" ")} ended with ${code}: ${stderr}`);
}

/** Saves a backup, and stops all nodes. Returns the backup's file. */
export async function backUpAndStop(cluster: LocalCluster): Promise<string> {
  const file = join(cluster.dir, "backup.quorate");
  await quorate(cluster, "backup", "create", file);
  for (let index = 0; index < cluster.size; index += 1) await cluster.shutDown(index);
  return file;
}

/** Starts all nodes without their data, as a new cluster. */
export async function formAnew(cluster: LocalCluster): Promise<void> {
  for (let index = 0; index < cluster.size; index += 1) {
    await rm(cluster.node(index).dataDir, { recursive: true });
    cluster.launch(index);
  }
  await eventually(async () => (await cli(["status"], cluster)).code === 0, "the new cluster");
}

export async function restore(cluster: LocalCluster, file: string): Promise<void> {
  await quorate(cluster, "backup", "restore", file);
}

/** Makes the stopped first node a new cluster, following docs/runbooks/quorum-lost.md. */
export async function recoverFirst(cluster: LocalCluster): Promise<void> {
  const { dataDir, name } = cluster.node(0);
  const place = ["--from", dataDir, "--to", dataDir, "--in-place"];
  await quorate(
    cluster,
    "recover",
    ...place,
    "--name",
    name,
    "--peer-address",
    cluster.peerAddress(0),
    "--yes",
  );
  cluster.launch(0);
  await cluster.waitForLeader();
}

/** Adds a node and promotes it. */
export async function addNode(cluster: LocalCluster): Promise<void> {
  const index = await cluster.newNode();
  const { name } = cluster.node(index);
  await quorate(cluster, "member", "add", name, cluster.peerAddress(index));
  cluster.launch(index);
  await eventually(async () => (await cli(["member", "promote", name], cluster)).code === 0, "a promotion");
}
