import { expect, it } from "vitest";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { waitForReadiness } from "../cluster/readiness.ts";
import { ServerRun, withFlags } from "../cluster/server-run.ts";
import { cli } from "./cli-run.ts";
import { onFastMachine } from "./doctor-report.ts";

it("doctor repeats the log's warning about an open port as a note, but only to administrators", async () => {
  await using cluster = await LocalCluster.start({ nodes: 1, defaultTimeouts: true });
  const [endpoint] = cluster.endpoints;
  const run = (...args: string[]) => cli([...args, "--endpoints", endpoint]);
  const open = endpoint.replace(/.*:/, "0.0.0.0:");
  await cluster.shutDown(0);
  await using node = new ServerRun([
    ...withFlags(cluster.flags(0), { "client-listen": open, "client-advertise": endpoint }),
    ...["--insecure", "--backup-dir", "null"],
  ]);
  const problem = `anyone who can reach ${open} can read and write everything`;
  await node.says(new RegExp(problem));
  await waitForReadiness(cluster, 0);

  const { code, stdout } = await run("doctor");
  expect(stdout).toContain(`note     n1: ${problem}`);
  expect(stdout.match(/backups are not configured/g)).toHaveLength(1);
  expect(onFastMachine(code, stdout).code).toBe(0);

  const { token } = JSON.parse((await run("auth", "enable", "--output", "json")).stdout);
  expect((await run("doctor", "--token", token)).stdout).toContain(`observe the traffic of ${open}`);
  const anonymous = await run("doctor");
  expect(anonymous.stdout).toContain("only public information");
  expect(anonymous.stdout).not.toContain(open);
});
