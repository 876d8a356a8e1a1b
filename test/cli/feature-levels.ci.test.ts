import { NEWEST_LEVEL } from "@quorate/common/feature-levels";
import { expect, it } from "vitest";
import { LocalCluster } from "../cluster/local-cluster.js";
import { cli } from "./cli-run.js";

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
