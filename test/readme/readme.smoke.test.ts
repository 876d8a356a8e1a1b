import { join } from "node:path";
import { it } from "vitest";
import { root } from "../cli/cli-run.ts";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { expectCommandsToWork } from "./commands.ts";

it("README's commands work in a clone, from top to bottom", async () => {
  await using cluster = await LocalCluster.start();
  const env = { ...process.env, QUORATE_ENDPOINTS: cluster.endpoints.join() };
  await expectCommandsToWork(join(root, "README.md"), root, env);
});
