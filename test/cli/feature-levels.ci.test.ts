import { expect, it } from "vitest";
import { NEWEST_LEVEL } from "#common/feature-levels";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { cli } from "./cli-run.ts";

it("reports the cluster's feature level, ignoring a learner that has not joined", async () => {
  await using cluster = await LocalCluster.start({ nodes: 1 });
  expect((await cli(["cluster", "level"], cluster)).stdout).toBe(
    `level ${NEWEST_LEVEL}, supported by all members (1)\n`,
  );
  await using client = await cluster.connect();
  await client.addMember("n2", "127.0.0.1:1");
  const { stdout } = await cli(["cluster", "level", "--output", "json"], cluster);
  expect(JSON.parse(stdout)).toMatchObject({
    level: NEWEST_LEVEL,
    heldBackBy: [],
    members: [{}, { level: 0 }],
  });
});
