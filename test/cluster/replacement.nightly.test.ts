import { readdirSync, rmSync } from "node:fs";
import { expect, it } from "vitest";
import { eventually } from "../eventually.ts";
import { LocalCluster } from "./local-cluster.ts";
import { waitForReadiness } from "./readiness.ts";

const flags = ["--auto-replace", "on"];

async function loseVolumes(cluster: LocalCluster, indexes: readonly number[]): Promise<void> {
  await Promise.all(indexes.map((index) => cluster.kill(index)));
  for (const index of indexes) {
    rmSync(cluster.node(index).dataDir, { recursive: true });
    cluster.launch(index);
  }
}

it("replaces a leader that has lost its volume with a new voter", async () => {
  await using cluster = await LocalCluster.start({ flags, defaultTimeouts: true });
  await using quorate = await cluster.connect();
  await quorate.put("/kept", "value");
  const lost = await cluster.waitForLeader();
  const before = await cluster.answer(lost);
  await loseVolumes(cluster, [lost]);
  await waitForReadiness(cluster, lost, 90_000);
  const after = await cluster.answer(lost);
  expect(after).toMatchObject({ role: "follower", historyId: before.historyId, keyCount: before.keyCount });
  expect(after.memberId).not.toBe(before.memberId);
});

it("no second cluster forms when all initial members lose their volumes while a later member survives", async () => {
  await using cluster = await LocalCluster.start({ flags, defaultTimeouts: true });
  await using quorate = await cluster.connect({ session: false });
  const added = await cluster.newNode();
  await quorate.addMember("n4", cluster.peerAddress(added));
  cluster.launch(added);
  await waitForReadiness(cluster, added, 90_000);
  await loseVolumes(cluster, [0, 1, 2]);
  for (const index of [0, 1, 2]) {
    await eventually(
      () => /continues on n4.*quorum-lost/.test(cluster.log(index)),
      "the runbook to be named",
    );
  }
  await expect(waitForReadiness(cluster, 0, 12_000)).rejects.toThrow("was not ready");
  for (const index of [0, 1, 2]) expect(readdirSync(cluster.node(index).dataDir)).toEqual([]);
});
