import { rm } from "node:fs/promises";
import { join } from "node:path";
import { cli } from "../cli/cli-run.js";
import { eventually } from "../cluster/eventually.js";
import type { LocalCluster } from "../cluster/local-cluster.js";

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
  await eventually(async () => (await cli(["status"], cluster)).code === 0, "the new cluster", 60_000);
}

export async function restore(cluster: LocalCluster, file: string): Promise<void> {
  await quorate(cluster, "backup", "restore", file);
}
