import { randomBytes } from "node:crypto";
import { mkdirSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { afterAll, beforeAll, expect, it } from "vitest";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { CliProcess, cli, cliProcess } from "./cli-run.ts";

let source: LocalCluster;
const saved = (kind) => join(source.dir, kind);

beforeAll(async () => {
  source = await LocalCluster.start({ nodes: 1 });
  await using client = await source.connect();
  for (let at = 0; at < 4; at++) await client.put(`/large/${at}`, randomBytes(1_000_000));
  // An open cluster whose applications have credentials already, but which has no administrator.
  await client.auth.setUser("shop", []);
  expect(await cli(["backup", "create", saved("backup")], source)).toMatchObject({ code: 0 });
  expect(await cli(["snapshot", "save", saved("snapshot")], source)).toMatchObject({ code: 0 });
});

afterAll(() => source?.[Symbol.asyncDispose]());

it.each(["-", "/dev/stdin"])(
  "backup restore reads %s, and writes nothing unless all of it is valid",
  async (name) => {
    await using fresh = await LocalCluster.start({ nodes: 1 });
    const restore = (input) => cliProcess(["backup", "restore", name], { endpoints: fresh.endpoints, input });
    const whole = readFileSync(saved("backup"));
    expect((await restore(whole.subarray(0, -100))).stderr).toContain("is not a valid backup");
    expect((await restore("")).stderr).toContain("it is empty");
    expect((await fresh.answer(0)).keyCount).toBe(0);
    expect(await restore(whole)).toMatchObject({
      code: 0,
      stdout: expect.stringContaining("4 keys and 1 user"),
    });
  },
);

it.each(["backup verify", "backup restore", "backup export", "snapshot verify"])(
  "%s does not call a file invalid that it cannot read",
  async (command) => {
    for (const file of [saved("missing"), source.dir]) {
      const { code, stderr } = await cli([...command.split(" "), file], source);
      expect([code, stderr]).toEqual([1, expect.stringContaining(`cannot read ${file}`)]);
    }
  },
);

it.each([
  ["backup", "restore"],
  ["snapshot", "verify"],
])("a killed %s %s leaves no copy", async (kind, command) => {
  const TMPDIR = saved(`temporary-${kind}`);
  mkdirSync(TMPDIR);
  const input = new PassThrough();
  await using running = new CliProcess([kind, command, "-"], { env: { TMPDIR } }, input);
  // A pipe holds far less than this, so the command has begun its copy when the last piece is taken.
  const bytes = readFileSync(saved(kind));
  for (let at = 0; at < 3_000_000; at += 100_000)
    await new Promise((resolve) => input.write(bytes.subarray(at, at + 100_000), resolve));
  running.signal("SIGKILL");
  await running.end();
  expect(readdirSync(TMPDIR, { recursive: true }).filter((name) => name.startsWith("quorate-"))).toEqual([]);
});

it("snapshot verify needs less memory than the state has", async () => {
  await using cluster = await LocalCluster.start({ nodes: 1 });
  await using client = await cluster.connect();
  const { op } = await import("#sdk");
  for (let batch = 0; batch < 600; batch++) {
    const then = Array.from({ length: 128 }, (_, at) => op.put(`/small/${batch}/${at}`, "x".repeat(900)));
    await client.txn({ then });
  }
  const file = join(cluster.dir, "large");
  await cli(["snapshot", "save", file, "--timeout", "1m"], cluster);
  const env = { NODE_OPTIONS: "--max-old-space-size=40" };
  const { stdout } = await cliProcess(["snapshot", "verify", file, "-o", "json"], { env });
  expect(JSON.parse(stdout)).toMatchObject({ stateVerified: true });
});
