import { join } from "node:path";
import { expect, it } from "vitest";
import { connect } from "#sdk";
import { startCluster } from "#testing";
import { root } from "../cli/cli-run.ts";
import { eventually } from "../eventually.ts";
import { TestProcess } from "../test-process.ts";

it("the example's workers share the work, follow their configuration, and replace their leader", async () => {
  await using cluster = await startCluster();
  await using quorate = await connect(cluster.endpoints);
  const run = (name: string): TestProcess =>
    new TestProcess([
      process.execPath,
      join(root, "sdk/examples/workers.mjs"),
      cluster.endpoints.join(),
      name,
    ]);
  await quorate.put("/config/workers/pace", '{ "everyMs": 20 }');
  await using first = run("ann");
  await eventually(() => first.stdout.includes("ann: leads"), "the first to lead");
  await using second = run("ben");
  await eventually(() => /ben: does order \d+/.test(second.stdout), "the second to get work");
  await quorate.put("/config/workers/pace", '{ "everyMs": 30 }');
  await eventually(() => second.stdout.includes("ben: every 30 ms from now on"), "the new configuration");
  expect(second.stdout).not.toContain("leads");
  expect(await first.end("SIGINT")).toMatchObject({ code: 0, stderr: "" });
  await eventually(() => second.stdout.includes("ben: leads"), "the second to lead");
  expect(await second.end("SIGTERM")).toMatchObject({ code: 0, stderr: "" });
});
