import { once } from "node:events";
import { cpSync, existsSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { Worker } from "node:worker_threads";
import { expect, it, onTestFinished } from "vitest";
import { cli } from "../cli/cli-run.ts";
import { LocalCluster } from "./local-cluster.ts";
import { SERVER } from "./server-run.ts";

const bundle = dirname(SERVER);

function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), "quorate-installed-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

it("the thread refuses a process of another version before it opens a file", async () => {
  const folder = temporaryFolder();
  const shared = () => new Int32Array(new SharedArrayBuffer(4));
  const workerData = { file: join(folder, "state.db"), phase: shared(), busy: shared(), version: "0.5.0" };
  const worker = new Worker(join(bundle, "state-worker.js"), { workerData, execArgv: [] });
  worker.postMessage({ name: "copy", argument: { to: join(folder, "backup.db"), reserveBytes: 0 } });
  await expect(once(worker, "message")).rejects.toThrow("restart the node");
  expect(readdirSync(folder)).toEqual([]);
});

it("a node starts no thread of another version, says to restart it, and keeps serving", async () => {
  const installed = temporaryFolder();
  cpSync(bundle, join(installed, "dist/server"), { recursive: true });
  symlinkSync(join(bundle, "../../node_modules"), join(installed, "node_modules"));
  await using cluster = await LocalCluster.start({
    nodes: 1,
    program: join(installed, "dist/server/main.js"),
  });
  await using client = await cluster.connect({ session: false });
  writeFileSync(join(installed, "dist/server/package.json"), '{ "version": "0.5.0" }');
  const marker = join(installed, "started");
  const worker = `process.getBuiltinModule("fs").writeFileSync(${JSON.stringify(marker)}, ""); throw 1;`;
  writeFileSync(join(installed, "dist/server/state-worker.js"), worker);
  const flags = ["--endpoints", cluster.endpoints.join()];
  const { stderr } = await cli(["snapshot", "save", join(cluster.dir, "snapshot"), ...flags]);
  expect(stderr).toMatch(/0\.5\.0 was installed .* restart the node/);
  expect(existsSync(marker)).toBe(false);
  await client.put("/after", "1");
  expect((await cli(["backup", "create", join(cluster.dir, "backup"), ...flags])).code).toBe(0);
});
