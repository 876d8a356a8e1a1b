import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { nodeFlags } from "#common/node-flags";
import { NodeProcess } from "../../cli/src/commands/dev/node-process.ts";
import { SERVER } from "../cluster/server-run.ts";
import { deployed } from "./program.ts";

const textOf = (path: string): string => readFileSync(deployed(path), "utf8");

const folder = mkdtempSync(join(tmpdir(), "quorate-flags-"));
afterAll(() => rmSync(folder, { recursive: true }));

const program = deployed("../dist/cli/main.js");
symlinkSync(program, join(folder, "quorate"));

/** Prints a process's flags when it exits. Like some monitoring agents, it also keeps the process alive. */
const probe = join(folder, "probe.cjs");
writeFileSync(
  probe,
  `setInterval(() => {}, 1000);
  process.on("exit", (code) => {
    const flags = process.execArgv.filter((flag) => /^--(?!require)/.test(flag));
    console.log(JSON.stringify({ flags, code, pid: process.pid, args: process.argv.slice(2) }));
  });`,
);

/** The flags that `quorate server` can add by itself on this system. */
const ownFlags = process.platform === "linux" ? nodeFlags({}) : [];

const probed = (output: string) => JSON.parse(output.trimEnd().split("\n").at(-1));

/** Runs a shell that must become the node. Without its required options, the node exits with code 2. */
function inShell(shell: string, args: readonly string[], options = "", bin = folder) {
  const PATH = `${bin}:${dirname(process.execPath)}:/usr/bin:/bin`;
  const env = { PATH, NODE_OPTIONS: `--require ${probe} ${options}` };
  const { pid, status, stdout, stderr } = spawnSync(shell, args, { env, encoding: "utf8", timeout: 60_000 });
  expect(probed(stdout)).toMatchObject({ pid, code: status });
  return { ...probed(stdout), stderr };
}

function inImage(options?: string, args = ["server"]) {
  const script = join(folder, "launcher");
  writeFileSync(script, textOf("container/quorate").replace(/^main=.*/m, `main=${program}`));
  return inShell("bash", [script, ...args], options);
}

function bySystemd(options?: string, bin?: string) {
  const [, script = ""] = /^ExecStart=sh -c '(.*)'$/m.exec(textOf("systemd/quorate.service")) ?? [];
  return inShell("sh", ["-c", script.replaceAll("$$", "$")], options, bin);
}

async function byDev(options = "") {
  const logPath = join(mkdtempSync(join(folder, "dev-")), "log");
  const { env } = process;
  process.env = { ...env, NODE_OPTIONS: `--require ${probe} ${options}` };
  const node = new NodeProcess({ logPath, flags: [] }, SERVER);
  process.env = env;
  await node.ended;
  return probed(readFileSync(logPath, "utf8"));
}

describe.each([
  ["the image", inImage],
  ["the systemd unit", bySystemd],
  ["`quorate dev`", byDev],
])("%s", (_, start) => {
  it("starts a node with the shared flags", async () => {
    expect(await start()).toMatchObject({ flags: nodeFlags({}), args: [], code: 2 });
  });

  it("lets the user's flags take precedence", async () => {
    const { flags } = await start("--max_semi_space_size=4");
    expect(flags).toEqual(nodeFlags({}).filter((flag) => !flag.includes("semi")));
  });
});

describe("a plain `quorate server`", () => {
  it("adds the flags where Node.js can replace its process, and keeps its arguments", () => {
    const node = inShell("sh", ["-c", `exec node --no-deprecation ${program} server --name 'a b'`]);
    expect(node).toMatchObject({
      flags: [...ownFlags, "--no-deprecation"],
      args: ["--name", "a b"],
      code: 2,
    });
    expect(node.stderr).not.toContain("Warning");
  });

  it("does not repeat a script that imports it", () => {
    const script = join(folder, "start.cjs");
    writeFileSync(script, `console.error("preparing"); require(${JSON.stringify(program)});`);
    const { stderr } = inShell("sh", ["-c", `exec node ${script} server`]);
    expect(stderr.match(/preparing/g)).toHaveLength(1);
  });

  it("keeps a descriptor that it inherited", () => {
    const { stderr } = inShell("bash", [
      "-c",
      "exec quorate server --config /dev/fd/3 3< <(echo 'piped: 1')",
    ]);
    expect(stderr).toContain('there is no option "piped"');
  });
});

it("the image runs other commands without the flags", () => {
  const args = ["unknown", "a b", ""];
  expect(inImage("", args)).toMatchObject({ flags: [], args });
  expect(textOf("../Dockerfile")).toMatch(/^COPY .*deploy\/container\/quorate \/usr\/local\/bin\/$/m);
});

it.each(["helm/quorate/templates/_node-pod.tpl", "kubernetes/base/nodes.yaml", "../compose.yaml"])(
  "%s starts nodes through the image's entry point",
  (file) => expect(textOf(file)).not.toMatch(/^ *(?:command|entrypoint):/m),
);

it("deploy/README.md explains each flag", () => {
  for (const flag of nodeFlags({})) expect(textOf("README.md")).toContain(`| \`${flag}\` |`);
});

it("the systemd unit also starts a `quorate` that is a wrapper script", () => {
  const bin = mkdtempSync(join(folder, "shim-"));
  writeFileSync(join(bin, "quorate"), `#!/bin/sh\nexec node ${program} "$@"\n`, { mode: 0o755 });
  expect(bySystemd("", bin)).toMatchObject({ flags: ownFlags, args: [], code: 2 });
});
