import { expect, it } from "vitest";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { cli } from "./cli-run.ts";

it("status --wait waits for a node that does not listen yet, and exits with 3 when the time is up", async () => {
  await using cluster = await LocalCluster.start({ nodes: 1 });
  await cluster.shutDown(0);
  const waiting = cli(["status", "--wait", "1m"], cluster);
  expect(await cli(["status", "--wait", "500ms"], cluster)).toMatchObject({ code: 3 });
  cluster.launch(0);
  expect(await waiting).toMatchObject({ code: 0, stdout: expect.stringContaining("leader") });
});
