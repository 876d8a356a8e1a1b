import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { LaunchedProcess } from "#common/launcher/launched-process";
import { eventually } from "../eventually.ts";
import { unusedPort } from "../free-ports.ts";
import { TestProcess } from "../test-process.ts";
import { accepts } from "./local-cluster.ts";

/** Stands in for a server. It ignores SIGTERM, and its port shows whether it is still there. */
const SERVER = `
  process.on("SIGTERM", () => {});
  require("node:net").createServer().listen(Number(process.argv[2]), "127.0.0.1", () => console.error("up"));
`;

/** Launches the server and prints its PID. When its stdin ends, it pauses the server and exits. */
const PARENT = `
  import { LaunchedProcess } from "#common/launcher/launched-process";
  import { serverCommand } from "#common/launcher/server-command";
  const [program, port] = process.argv.slice(1);
  const output = { kind: "stderr", onText: () => console.log(server.pid) };
  const server = new LaunchedProcess(serverCommand(program, [port], {}), { env: {}, output });
  process.stdin.resume().on("end", () => {
    server.signal("SIGSTOP");
    process.exit();
  });
`;

/** Launches the server as `quorate dev` does. */
const GRACEFUL_PARENT = `
  import { LaunchedProcess } from "#common/launcher/launched-process";
  import { serverCommand } from "#common/launcher/server-command";
  const [program, path] = process.argv.slice(1);
  const options = { env: {}, output: { kind: "file", path }, detached: true, stopsGracefully: true };
  new LaunchedProcess(serverCommand(program, [], {}), options);
`;

let dir: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "quorate-launcher-"));
  writeFileSync(join(dir, "server.cjs"), SERVER);
});
afterEach(() => rmSync(dir, { recursive: true }));

test.each([
  ["a server ends when its parent is killed", (parent) => parent.signal("SIGKILL")],
  ["a paused server ends when its parent exits", (parent) => parent.child.stdin.end()],
])("%s", async (_, endParent) => {
  const port = await unusedPort();
  const args = ["--input-type=module", "-e", PARENT, join(dir, "server.cjs"), String(port)];
  await using parent = new TestProcess([process.execPath, ...args], {
    cwd: import.meta.dirname,
    stdin: "pipe",
  });
  const [pid] = await parent.prints(/\d+/);
  expect(await accepts(port)).toBe(true);
  endParent(parent);
  try {
    await eventually(async () => !(await accepts(port)), "the server to end");
  } catch (error) {
    process.kill(Number(pid), "SIGKILL");
    throw error;
  }
});

test("a server that stops gracefully gets SIGTERM when its parent is killed", async () => {
  const log = join(dir, "log");
  const server = `
    process.on("SIGTERM", () => { console.log("stopped"); process.exit(); });
    setInterval(() => {}, 1_000);
    console.log("up");
  `;
  writeFileSync(join(dir, "server.cjs"), server);
  writeFileSync(log, "");
  const args = ["--input-type=module", "-e", GRACEFUL_PARENT, join(dir, "server.cjs"), log];
  await using parent = new TestProcess([process.execPath, ...args], { cwd: import.meta.dirname });
  await eventually(() => readFileSync(log, "utf8") === "up\n", "the server to start");
  await parent.kill();
  await eventually(() => readFileSync(log, "utf8") === "up\nstopped\n", "the server to stop");
});

test("a program that cannot be started ends with the reason", async () => {
  const output = { kind: "file", path: join(dir, "log") } as const;
  const launched = new LaunchedProcess([join(dir, "missing")], { env: {}, output });
  expect(await launched.ended).toMatchObject({ error: { code: "ENOENT" } });
  expect(launched.pid).toBeUndefined();
});
