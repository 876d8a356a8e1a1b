import { PassThrough } from "node:stream";
import { expect, it } from "vitest";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { eventually, withGrowingTimeout } from "../eventually.ts";
import { CliProcess } from "./cli-run.ts";

it("a publication fails at --timeout when the cluster stops after the client has connected", () =>
  withGrowingTimeout(async (ms) => {
    const seconds = ms / 250;
    await using cluster = await LocalCluster.start({ nodes: 1 });
    const input = new PassThrough();
    const options = { endpoints: cluster.endpoints, env: { QUORATE_TIMEOUT: `${seconds}s` } };
    await using shell = new CliProcess(["shell"], options, input);
    input.write("config set /app limit 1\n");
    await eventually(() => shell.stdout + shell.stderr, "the first publication");
    expect(shell.stdout).toContain("published");
    await cluster.shutDown(0);
    input.end("config set /app limit 2\n");
    expect(await shell.end()).toMatchObject({
      code: 3,
      stderr: expect.stringMatching(`\\b${seconds} ?s\\b`),
    });
  }));
