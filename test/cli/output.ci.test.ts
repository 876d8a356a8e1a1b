import { once } from "node:events";
import { closeSync, existsSync, openSync } from "node:fs";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { eventually } from "../eventually.ts";
import { TestProcess } from "../test-process.ts";
import { CLI, CliProcess, cli } from "./cli-run.ts";

let cluster: LocalCluster;

beforeAll(async () => {
  cluster = await LocalCluster.start({ nodes: 1 });
  for (const key of ["/out/a", "/out/b"]) {
    expect((await cli(["put", key, "x".repeat(100)], { endpoints: cluster.endpoints })).code).toBe(0);
  }
});

afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
});

/** Runs a command with the given stdout: a file descriptor, or "closed" for a pipe without a reader. */
async function into(
  stdout: number | "closed",
  args: readonly string[],
): Promise<{ code: number | null; stderr: string }> {
  const running = new TestProcess([process.execPath, CLI, ...args], {
    stdout: stdout === "closed" ? "pipe" : stdout,
    env: { ...process.env, QUORATE_ENDPOINTS: cluster.endpoints.join(",") },
  });
  running.child.stdout?.destroy();
  const { code, stderr } = await running.end();
  return { code, stderr };
}

/** Long-running commands, which must not keep holding a resource when their output is lost. */
const lasting: readonly (readonly string[])[] = [
  ["watch", "/out", "-r", "--initial"],
  ["lock", "/locks/out"],
  ["elect", "/leader/out", "me"],
];
/**
 * The other commands share one output path, so half are tested with a full device and half with a closed
 * pipe.
 */
const ontoFullDevice = [
  ...lasting,
  ["get", "/out/a"],
  ["put", "/out/c", "1"],
  ["ls", "/out"],
  ["export", "/out"],
  ["status"],
  ["member", "list"],
  ["lease", "grant", "1m"],
  ["--help"],
];
const intoClosedPipe = [
  ...lasting,
  ["get", "/out/a", "-o", "json"],
  ["del", "/out/c"],
  ["tree", "/out"],
  ["find", "/out"],
  ["history", "/out/a"],
  ["stat"],
  ["lease", "ls"],
  ["completion", "bash"],
];

describe("machine-readable lists", () => {
  beforeAll(async () => {
    expect((await cli(["lease", "grant", "10m"], cluster)).code).toBe(0);
    const quota = ["quota", "set", "/out", "--keys", "100"];
    await eventually(async () => (await cli(quota, cluster)).code === 0, "a quota");
  });

  it.each([
    ["ls", "/out"],
    ["ls", "/out", "-r"],
    ["tree", "/out"],
    ["history", "/out/a"],
    ["del", "/out", "-r", "--dry-run"],
    ["lease", "ls"],
    ["member", "list"],
    ["status"],
    ["quota", "ls"],
  ])("a list is one document in JSON, and one line per element in JSON Lines: %s %s %s", async (...args) => {
    const printed = async (format: string): Promise<string> => {
      const end = await cli([...args, "-o", format], cluster);
      expect(end).toMatchObject({ code: 0, stderr: "" });
      return end.stdout;
    };
    const [list = []] = Object.values(JSON.parse(await printed("json"))).filter(Array.isArray);
    const lines = (await printed("jsonl")).split("\n").slice(0, -1);
    expect(lines.length).toBeGreaterThan(0);
    expect(lines.map((line) => Object.keys(JSON.parse(line))[0])).toEqual(
      list.map((element) => Object.keys(element)[0]),
    );
    const rows = (await printed("table")).split("\n").slice(1, -1);
    expect(rows).toHaveLength(lines.length);
  });

  it("a command applies QUORATE_OUTPUT only if it supports that format", async () => {
    const { endpoints } = cluster;
    const exported = await cli(["export", "/out"], { endpoints, env: { QUORATE_OUTPUT: "yaml" } });
    expect((await cli(["import", "--dry-run"], { input: exported.stdout })).stdout).toBe(
      "would import 2 keys\n",
    );
    const listed = await cli(["ls", "/out"], {
      endpoints: cluster.endpoints,
      env: { QUORATE_OUTPUT: "raw" },
    });
    expect(listed).toMatchObject({ code: 0, stdout: "a\nb\n" });
    expect(await cli(["export", "/typo"], cluster)).toMatchObject({ code: 0, stdout: "" });
  });
});

describe.runIf(existsSync("/dev/full"))("a full device as stdout", () => {
  it.each(ontoFullDevice.map((args) => [args.join(" "), args] as const))(
    "%s exits 6 with a reason when stdout is full",
    async (_, args) => {
      const full = openSync("/dev/full", "w");
      try {
        const { code, stderr } = await into(full, args);
        expect(stderr).toMatch(/^quorate: stdout cannot be written: [^\n]*no space left on device[^\n]*\n$/);
        expect(code).toBe(6);
      } finally {
        closeSync(full);
      }
    },
  );

  it("leaves authentication off when the first token cannot be printed", async () => {
    const full = openSync("/dev/full", "w");
    try {
      expect((await into(full, ["auth", "enable"])).code).toBe(6);
      expect((await into("closed", ["auth", "enable"])).code).toBe(141);
      const { stdout } = await cli(["auth", "whoami"], { endpoints: cluster.endpoints });
      expect(stdout).toBe("authentication is off: every client has full access\n");
    } finally {
      closeSync(full);
    }
  });

  it("a full stdout does not change the exit code of a command that prints nothing", async () => {
    const full = openSync("/dev/full", "w");
    try {
      const held = await into(full, ["lock", "/locks/silent", "--", "sh", "-c", "exit 3"]);
      expect(held).toEqual({ code: 3, stderr: "" });
      expect(await into(full, ["quota", "rm", "/out"])).toEqual({ code: 0, stderr: "" });
    } finally {
      closeSync(full);
    }
  });
});

describe("a closed pipe as stdout", () => {
  it.each(intoClosedPipe.map((args) => [args.join(" "), args] as const))(
    "%s exits 141 silently when stdout is closed, as if by SIGPIPE",
    async (_, args) => {
      expect(await into("closed", args)).toEqual({ code: 141, stderr: "" });
    },
  );

  it("releases a lock whose token could not be printed", async () => {
    expect((await into("closed", ["lock", "/locks/untold", "--ttl", "10m"])).code).toBe(141);
    const next = await cli(["lock", "/locks/untold", "--wait", "20s", "--", "true"], cluster);
    expect(next.code).toBe(0);
  });
});

describe("watch --count", () => {
  it("watch --count exits 0 after that many events, or with the signal's exit code if interrupted earlier", async () => {
    const counted = await cli(["watch", "/out", "-r", "--initial", "--count", "2"], cluster);
    expect(counted.code).toBe(0);
    expect(counted.stdout.trimEnd().split("\n")).toHaveLength(2);
    await using stopped = new CliProcess(["watch", "/out", "-r", "--initial", "--count", "1000"], cluster);
    await stopped.prints(/\/out\/b/);
    stopped.signal("SIGINT");
    const { code, stderr } = await stopped.end();
    expect(code).toBe(130);
    expect(stderr).toMatch(/^quorate: interrupted by SIGINT before event \d+ of 1000\n$/);
    await using endless = new CliProcess(["watch", "/out", "-r", "--initial"], cluster);
    await endless.prints(/\/out\/b/);
    endless.signal("SIGTERM");
    expect(await endless.end()).toMatchObject({ code: 0, stderr: "" });
  });
});

describe("keeping a lease alive", () => {
  it("an interrupted keep-alive exits with the signal's code before its first renewal, and 0 afterwards", async () => {
    // A server that never responds. Once the command connects, it has installed its signal handlers.
    const silent = createServer().listen(0, "127.0.0.1");
    await once(silent, "listening");
    const { port } = silent.address() as AddressInfo;
    const nowhere = { endpoints: [`127.0.0.1:${port}`] };
    await using early = new CliProcess(["lease", "keep-alive", "1", "--timeout", "60s"], nowhere);
    const [call] = (await once(silent, "connection")) as [Socket];
    early.signal("SIGTERM");
    expect((await early.end()).code).toBe(143);
    call.destroy();
    silent.close();

    const granted = await cli(["lease", "grant", "1m", "-o", "json"], cluster);
    const { id } = JSON.parse(granted.stdout) as { id: number };
    await using kept = new CliProcess(["lease", "keep-alive", String(id)], cluster);
    await eventually(() => /renewed/.test(kept.stdout), "it to be kept alive");
    kept.signal("SIGINT");
    expect(await kept.end()).toMatchObject({ code: 0, stderr: "" });
  });
});

describe("a reader that pauses", () => {
  const value = "x".repeat(1_000_000);

  beforeAll(async () => {
    await using client = await cluster.connect();
    for (const name of ["a", "b", "c"]) await client.put(`/slow/${name}`, value);
  });

  /** Starts a command, and reads nothing for longer than a finished command lingers. */
  async function paused(...args: string[]) {
    const command = [process.execPath, CLI, ...args, "--endpoints", cluster.endpoints.join(",")];
    const running = new TestProcess(command, { stdin: "pipe", stdout: "pipe" });
    onTestFinished(() => running.kill());
    const exited = once(running.child, "exit");
    await once(running.child.stdout, "readable");
    await sleep(1_000);
    return Object.assign(running, { exited });
  }

  it("holds the command back", async () => {
    const run = await paused("ls", "/slow", "-r", "--values", "--limit", "2");
    expect(run.stderr).toBe("");
    expect((await text(run.child.stdout)).length).toBeGreaterThan(2 * value.length);
    await eventually(() => run.stderr.includes("only the first 2"), "the end of the loop");
  });

  it("gets all output of a command that fails", async () => {
    const { child, exited } = await paused("get", "/slow/a", "/missing");
    expect((await text(child.stdout)).length).toBe(`/slow/a\t${value}\n`.length);
    expect(await exited).toEqual([1, null]);
  });

  it("does not keep a signal from ending the command", async () => {
    const { child, exited } = await paused("watch", "/slow", "-r", "--initial", "--count", "9");
    child.kill("SIGTERM");
    expect(await exited).toEqual([143, null]);
  });
});
