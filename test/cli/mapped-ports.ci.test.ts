import { expect, it } from "vitest";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { eventually } from "../eventually.ts";
import { cli } from "./cli-run.ts";

it("does not confuse a member with a different node that responds at its advertised address", async () => {
  // In every container of compose.yaml, q1's advertised address points to that container's own node.
  await using cluster = await LocalCluster.start({ flags: ["--election-timeout-ms", "2000"] });
  const [first = ""] = cluster.endpoints;
  await cluster.kill(1);
  cluster.launch(1, ["--client-advertise", first]);
  const run = (...args: string[]) => cli(args, cluster);
  await using client = await cluster.connect();
  await eventually(
    async () =>
      (await client.members()).filter(({ clientEndpoint }) => clientEndpoint === first).length === 2,
    "n2 to advertise the address of n1",
  );

  await run("log", "level", "debug", "--node", "n2");
  expect((await run("log", "level")).stdout).toMatch(/n1 +info\nn2 +debug\n/);

  await cluster.kill(1);
  await cluster.waitForLeader();
  const reason = "its address leads to n1 from here";
  expect((await run("status")).stderr).toContain(`n2 cannot be reached: ${reason}`);
  expect(JSON.parse((await run("doctor", "-o", "json")).stdout).findings).toContainEqual(
    expect.objectContaining({ severity: "wrong", node: "n2", problem: expect.stringContaining(reason) }),
  );
  expect(await run("log", "level", "warn", "--node", "n2")).toMatchObject({
    code: 3,
    stderr: expect.stringContaining(reason),
  });
});
