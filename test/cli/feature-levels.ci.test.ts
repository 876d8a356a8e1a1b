import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { LocalCluster } from "../cluster/local-cluster.js";
import { cli, root } from "./cli-run.js";

/** The command line knows by itself what each level of the servers brought. */
const described = readFileSync(join(root, "cli/src/commands/cluster/feature-level.ts"), "utf8");

it("tells the level that the servers have, and knows what each brought", async () => {
  await using cluster = await LocalCluster.start({ nodes: 1 });
  const newest = Math.max(
    ...[...described.matchAll(/\{\s+level: (\d+),\s+feature/g)].map(([, level]) => Number(level)),
  );
  expect((await cli(["cluster", "level"], cluster)).stdout).toBe(
    `level ${newest}, supported by all members (1)\n`,
  );
  await using client = await cluster.connect();
  await client.addMember("n2", "127.0.0.1:1");
  const { stdout } = await cli(["cluster", "level", "--output", "json"], cluster);
  expect(JSON.parse(stdout)).toMatchObject({ level: newest, heldBackBy: [], members: [{}, { level: 0 }] });
});
