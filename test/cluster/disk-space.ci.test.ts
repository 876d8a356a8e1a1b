import { expect, it } from "vitest";
import { SpaceExceeded } from "#sdk";
import { eventually, eventuallyPasses } from "../eventually.ts";
import { LocalCluster } from "./local-cluster.ts";

/** Requires more free space than any disk has, so a node started with these flags reports low disk space. */
const LOW = ["--disk-space-min-bytes", String(Number.MAX_SAFE_INTEGER)];

async function restart(cluster: LocalCluster, index: number, flags: readonly string[] = []): Promise<void> {
  await cluster.shutDown(index);
  cluster.launch(index, flags);
  await eventually(
    async () => (await cluster.tryStatus(index))?.diskLow === flags.length > 0,
    "the node to say so",
  );
}

it("nodes low on disk space do not lead, and puts are rejected unless a majority has space", async () => {
  await using cluster = await LocalCluster.start({ defaultTimeouts: true });
  await using client = await cluster.connect({ requestTimeoutMs: 15_000 });
  const isTaken = (): Promise<boolean> =>
    client.put("/grows", "value").then(
      () => true,
      (error: unknown) => {
        if (error instanceof SpaceExceeded) return false;
        throw error;
      },
    );
  await client.put("/kept", "value");

  // With one of three nodes low, the cluster keeps accepting writes.
  await restart(cluster, 0, LOW);
  expect(await isTaken()).toBe(true);
  await eventuallyPasses(() => client.transferLeadership("n1"));
  await cluster.waitForLeader(0);

  const lease = await client.lease(60_000);
  // With two of three nodes low, every commit needs one of them.
  await restart(cluster, 1, LOW);
  await eventually(async () => !(await isTaken()), "puts to be refused");
  for (let index = 0; index < cluster.size; index++) {
    await using other = await cluster.connectTo(index, { requestTimeoutMs: 15_000 });
    await expect(other.put("/other", "value")).rejects.toThrow(
      "too many nodes are low on disk space or memory",
    );
    expect((await other.get("/kept"))?.text()).toBe("value");
  }
  // Poll, because leadership may still be moving to the node that has space.
  await eventually(async () => {
    const readiness = await fetch(`http://127.0.0.1:${cluster.node(1).httpPort}/readyz`);
    return readiness.status === 200 && (await readiness.text()).includes("low on disk space");
  }, "a node that is low to be ready, and to say so");
  // Leases use space too: grants are rejected, but existing leases can end.
  await expect(client.lease(5_000)).rejects.toThrow(SpaceExceeded);
  await lease.revoke();
  await client.delete("/kept");

  await restart(cluster, 1);
  await eventually(isTaken, "puts to be taken again");
  await cluster.waitForAgreement();
});
