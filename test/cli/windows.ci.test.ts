import { execFile } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { promisify } from "node:util";
import { afterAll, expect, it, onTestFinished } from "vitest";
import { connect } from "#sdk";
import { startCluster } from "#testing";
import { eventually } from "../eventually.ts";
import { root } from "./cli-run.ts";

// These tests imitate Windows; they do not run on it.

const folder = mkdtempSync(join(tmpdir(), "quorate-windows-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const env = {
  NODE_OPTIONS: `--require ${JSON.stringify(join(import.meta.dirname, "like-windows.cjs"))}`,
  PATH: [folder, process.env.PATH].join(delimiter),
  TEMP: folder,
  comspec: "sh",
};
const node = (args: string[], options: object) => promisify(execFile)(process.execPath, args, options);
const quorate = (args: string[], variables = {}) =>
  node([join(root, "dist/cli/main.js"), ...args], { cwd: folder, env: { ...env, ...variables } });

it.each([
  "server --name n1 --initial-cluster n1=127.0.0.1:1 --data-dir data",
  "dev --nodes 1 --port 0",
  "auth regain root --data-dir data",
  "lock /a -- true",
  "once /a -- true",
  "elect /a me -- true",
  "cron /a @daily -- true",
  "queue consume /a -- true",
])("on Windows, `quorate %s` stops and names WSL", async (line) => {
  const variables = line.includes(" -- ") ? { QUORATE_ENDPOINTS: "127.0.0.1:1" } : {};
  await expect(quorate(line.split(" "), variables)).rejects.toMatchObject({
    code: 2,
    stderr: expect.stringContaining("WSL"),
  });
  expect(existsSync(join(folder, "data"))).toBe(false);
});

it("on Windows, the SDK takes a lock in a test cluster", async () => {
  const program = `import { connect } from "quorate";
    import { startCluster } from "quorate/testing";
    const cluster = await startCluster();
    const client = await connect(cluster.endpoints);
    await client.withLock("/a", () => console.log("held"));
    await client.close();
    await cluster[Symbol.asyncDispose]();`;
  expect((await node(["--input-type=module", "-e", program], { cwd: root, env })).stdout).toBe("held\n");
});

it("on Windows, `edit` keeps a key's name from the shell, and `watch` ends its command", async () => {
  await using cluster = await startCluster();
  await using client = await connect(cluster.endpoints);
  const variables = { QUORATE_ENDPOINTS: cluster.endpoints.join(), EDITOR: "printf edited >" };
  const key = '/a" & b';
  await quorate(["edit", key], variables);
  expect((await client.get(key))?.text()).toBe("edited");

  writeFileSync(join(folder, "taskkill"), '#!/bin/sh\necho "$3 $4" > killed\nkill -9 "$2"\n', {
    mode: 0o755,
  });
  const watch = quorate(
    ["watch", key, "--initial", "--", "sh", "-c", ": > started; exec sleep 60"],
    variables,
  );
  onTestFinished(() => void watch.child.kill("SIGKILL"));
  await eventually(() => existsSync(join(folder, "started")));
  watch.child.kill("SIGINT");
  await Promise.allSettled([watch]);
  expect(readFileSync(join(folder, "killed"), "utf8")).toBe("/t /f\n");
});

it("the bundler's plugin recognizes paths with backslashes", async () => {
  const { lazyDescriptors } = await import(join(root, "scripts/lazy-descriptors.mjs"));
  const importer = "C:/quorate/proto/src/wire/codec.ts".replaceAll("/", "\\");
  expect(lazyDescriptors().resolveId.handler("@bufbuild/protobuf", importer)).toBeDefined();
});
