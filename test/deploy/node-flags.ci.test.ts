import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { nodeFlags } from "@quorate/common/node-flags";
import { afterAll, describe, expect, it, vi } from "vitest";
import { NodeProcess } from "../../cli/src/commands/dev/node-process.js";
import { runServer } from "../cluster/server-run.js";
import { deployed } from "./program.js";

// `NodeProcess` preloads a file beside itself, which exists only in compiled form.
vi.mock("node:child_process", async (original) => {
  const real = await original();
  const compiled = (args) => args.map((arg) => arg.replace("/cli/src/", "/cli/dist/"));
  return { ...real, spawn: (file, args, options) => real.spawn(file, compiled(args), options) };
});

const textOf = (path: string): string => readFileSync(deployed(path), "utf8");

const folder = mkdtempSync(join(tmpdir(), "quorate-flags-"));
afterAll(() => rmSync(folder, { recursive: true }));

/** Stands in for `quorate`. Prints its V8 flags in the order in which Node.js applies them. */
const program = join(folder, "main.js");
symlinkSync(program, join(folder, "quorate"));
writeFileSync(
  program,
  `const flags = [...(process.env.NODE_OPTIONS ?? "").split(" "), ...process.execArgv];
  const args = process.argv.slice(2);
  console.log(JSON.stringify({ flags: flags.filter((flag) => /^--(?!import)/.test(flag)), args }));`,
  { mode: 0o755 },
);

function outputOf(shell: string, args: readonly string[], NODE_OPTIONS?: string, bin = folder): string {
  const env = { PATH: `${bin}:${dirname(process.execPath)}:/usr/bin:/bin`, NODE_OPTIONS };
  return execFileSync(shell, args, { env, encoding: "utf8" });
}

function inImage(args: readonly string[], options?: string, bin?: string): string {
  const script = join(folder, "launcher");
  writeFileSync(script, textOf("container/quorate").replace(/^main=.*/m, `main=${program}`));
  return outputOf("bash", [script, ...args], options, bin);
}

function bySystemd(args: readonly string[], options?: string, bin?: string): string {
  const [, script = ""] = /^ExecStart=sh -c '(.*)'$/m.exec(textOf("systemd/quorate.service")) ?? [];
  return outputOf("sh", ["-c", script.replaceAll("$$", "$"), ...args], options, bin);
}

async function byDev(flags: readonly string[], options?: string): Promise<string> {
  const logPath = join(mkdtempSync(join(folder, "dev-")), "log");
  const { env } = process;
  process.env = { ...env, NODE_OPTIONS: options };
  const node = new NodeProcess({ logPath, flags }, program);
  process.env = env;
  await node.ended;
  return readFileSync(logPath, "utf8");
}

describe.each([
  ["the image", inImage],
  ["the systemd unit", bySystemd],
  ["`quorate dev`", byDev],
])("%s", (_, start) => {
  it("starts a node with the shared flags", async () => {
    expect(JSON.parse(await start(["server"]))).toEqual({ flags: nodeFlags({}), args: ["server"] });
  });

  it("lets the user's flags take precedence", async () => {
    const { flags } = JSON.parse(await start(["server"], "--max_semi_space_size=4 --max-old-space-size=99"));
    expect(flags.findLast((flag) => flag.includes("semi"))).toBe("--max_semi_space_size=4");
    expect(flags).toEqual(expect.arrayContaining(["--max-old-space-size=99", ...nodeFlags({}).slice(1)]));
  });
});

it.each([
  ["the image", inImage],
  ["the systemd unit", bySystemd],
])("%s leaves the heap's sizes to V8 if memory is small", (_, start) => {
  const bin = mkdtempSync(join(folder, "small-"));
  const small = "--max-heap-size=560";
  writeFileSync(join(bin, "node"), `#!/bin/sh\nexec "${process.execPath}" ${small} "$@"\n`, { mode: 0o755 });
  const { flags } = JSON.parse(start(["server"], undefined, `${bin}:${folder}`));
  expect(flags).toEqual([small, ...nodeFlags({}).slice(2)]);
});

it("the image runs other commands without the flags", () => {
  const args = ["put", "a b", ""];
  expect(JSON.parse(inImage(args))).toEqual({ flags: [], args });
  expect(textOf("../Dockerfile")).toMatch(/^COPY .*deploy\/container\/quorate \/usr\/local\/bin\/$/m);
});

it.each(["helm/quorate/templates/_node-pod.tpl", "kubernetes/base/nodes.yaml", "../compose.yaml"])(
  "%s starts nodes through the image's entry point",
  (file) => expect(textOf(file)).not.toMatch(/^ *(?:command|entrypoint):/m),
);

it("the manual gives the flags for a node that is started by hand", () => {
  expect(textOf("../docs/deployment.md")).toContain(`node ${nodeFlags({}).join(" ")} `);
});

it("a node warns when it starts on a version of Node.js that the manual advises against", async () => {
  const hook = join(folder, "version.cjs");
  writeFileSync(hook, 'Object.defineProperty(process.versions, "node", { value: "24.16.0" })');
  // The data directory is a file, so the node exits.
  const flags = ["--name", "n1", "--initial-cluster", "n1=127.0.0.1:1", "--data-dir", hook];
  const { log } = await runServer(flags, { NODE_OPTIONS: `--require ${hook}` });
  expect(log).toContain("Node.js 24.16.0 has a memory error");
});

it("the systemd unit also starts a `quorate` that is a wrapper script", () => {
  const bin = mkdtempSync(join(folder, "shim-"));
  writeFileSync(join(bin, "quorate"), `#!/bin/sh\nexec node ${program} "$@"\n`, { mode: 0o755 });
  expect(JSON.parse(bySystemd([], undefined, bin))).toEqual({
    flags: ["--max-semi-space-size=16"],
    args: ["server"],
  });
});
