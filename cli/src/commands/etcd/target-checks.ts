import { randomInt } from "node:crypto";
import type { Quorate } from "@quorate/sdk";
import { CommandFailure } from "../../errors/command-failure.js";
import { exitCode } from "../../errors/exit-code.js";
import { wholeStore } from "../keys/foreign-names.js";
import type { EtcdClient } from "./etcd-client.js";

/**
 * Each change that is copied would be another one to copy. `etcd` must have been asked for its revision.
 * @throws CommandFailure (usage) if what answers as etcd is this cluster.
 */
export async function checkOther(
  client: Quorate,
  etcd: Pick<EtcdClient, "clusterId" | "grantedTtl">,
): Promise<void> {
  const { clusterId } = await client.status();
  if (BigInt(`0x${clusterId}`) !== BigInt(etcd.clusterId)) return;
  // Two clusters of Quorate whose first members have the same names share their id, but no lease.
  const ttlSeconds = randomInt(1_000, 80_000);
  await using lease = await client.lease(ttlSeconds * 1_000);
  if ((await etcd.grantedTtl(BigInt(lease.id)).catch(() => 0)) !== ttlSeconds) return;
  throw new CommandFailure(
    exitCode.usage,
    "both sides are the same cluster: --from names the nodes of etcd, and --endpoints those of Quorate",
  );
}

/** @throws CommandFailure if there is a key below the path, or any at all. */
export async function checkEmpty(client: Quorate, path: string | undefined): Promise<void> {
  for await (const entry of client.walk(path ?? wholeStore)) {
    if (entry.path === path) continue;
    throw new CommandFailure(
      exitCode.failed,
      `there are keys here already, such as ${entry.path}; --force writes those of etcd over them`,
    );
  }
}
