import { PassThrough } from "node:stream";
import { expect, it } from "vitest";
import { LocalCluster } from "../cluster/local-cluster.js";
import { CliProcess } from "./cli-run.js";

it("a publication fails at --timeout when the cluster stops after the client has connected", async () => {
  await using cluster = await LocalCluster.start({ nodes: 1 });
  const input = new PassThrough();
  const options = { endpoints: cluster.endpoints, env: { QUORATE_TIMEOUT: "7s" } };
  await using shell = new CliProcess(["shell"], options, input);
  input.write("config set /app limit 1\n");
  await shell.prints(/published/);
  await cluster.shutDown(0);
  input.end("config set /app limit 2\n");
  expect(await shell.end()).toMatchObject({ code: 3, stderr: expect.stringMatching(/\b7 ?s\b/) });
});
