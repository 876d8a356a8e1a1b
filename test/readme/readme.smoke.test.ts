import { join } from "node:path";
import { it } from "vitest";
import { root } from "../cli/cli-run.js";
import { LocalCluster } from "../cluster/local-cluster.js";
import { expectCommandsToWork } from "./commands.js";

it("README's commands work in a clone, from top to bottom", async () => {
  await using cluster = await LocalCluster.start();
  const env = { ...process.env, QUORATE_ENDPOINTS: cluster.endpoints.join() };
  await expectCommandsToWork(join(root, "README.md"), root, env);
});
