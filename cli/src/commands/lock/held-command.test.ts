import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { eventually } from "../../../../test/eventually.ts";
import { type HeldCommand, type HeldOutcome, runHeldCommand as run } from "./held-command.ts";

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "quorate-held-"));
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

const guardian = new URL("./guardian-process.ts", import.meta.url);
const runHeldCommand = (held: HeldCommand): Promise<HeldOutcome> => run(held, guardian);

const owned = new AbortController().signal;
const shell = (script: string) => ["sh", "-c", script] as const;
const responsive = { sessionId: 1, keepLeaseAlive: () => Promise.resolve(60_000) };
const times = { sessionTtlMs: 120_000, silenceMs: 60_000, killGraceMs: 30_000 };
const foreground = { kind: "foreground", onTerminal: false } as const;
const base = { env: {}, client: responsive, ownership: owned, times, attachment: foreground };
const lost = { loss: expect.anything() };

/** Resolves once `file` exists and is not empty. */
async function written(file: string): Promise<string> {
  for (;;) {
    try {
      const text = readFileSync(file, "utf8");
      if (text.endsWith("\n")) return text.trim();
    } catch {
      // The file does not exist yet.
    }
    await new Promise((resolve) => setTimeout(resolve, 10));
  }
}

/** A zombie does not count. Minimal Linux systems lack `ps`, and other systems lack /proc. */
function runs(pid: number): boolean {
  if (!existsSync("/proc/self/stat")) {
    return /^\s*[^Z\s]/.test(spawnSync("ps", ["-o", "stat=", "-p", `${pid}`], { encoding: "utf8" }).stdout);
  }
  try {
    return !readFileSync(`/proc/${pid}/stat`, "utf8").includes(") Z ");
  } catch {
    return false;
  }
}

describe("a command run under a lock", () => {
  it("passes the token in the command's environment and returns its exit code", async () => {
    const command = shell('[ "$QUORATE_FENCING_TOKEN" = 42 ] && exit 7');
    expect(await runHeldCommand({ ...base, command, env: { QUORATE_FENCING_TOKEN: "42" } })).toEqual({
      exitCode: 7,
    });
  });

  it("returns 128 plus the signal number when a signal kills the command", async () => {
    expect(await runHeldCommand({ ...base, command: shell("kill -9 $$") })).toEqual({
      exitCode: 137,
    });
  });

  it("reports a command that cannot be started", async () => {
    await expect(runHeldCommand({ ...base, command: ["/nonexistent/command"] })).rejects.toMatchObject({
      exitCode: 127,
    });
  });

  it("asks for a restart if the guardian's program is no longer installed", async () => {
    const removed = pathToFileURL(join(directory, "removed.js"));
    // Node.js exits in the same way if the file is missing, but then prints a stack trace into the tests' output.
    writeFileSync(removed, "process.exit(1);");
    await expect(run({ ...base, command: ["true"] }, removed)).rejects.toThrow(
      /^true: its supervisor process could not start.*restart/,
    );
  });

  it("does not start the command if the lock is already lost", async () => {
    const file = join(directory, "started");
    const outcome = await runHeldCommand({
      ...base,
      ownership: AbortSignal.abort(),
      command: shell(`echo x > ${file}`),
    });
    expect(outcome).toMatchObject(lost);
    expect(() => readFileSync(file)).toThrow();
  });

  it("stops the command and its child processes when the lock is lost", async () => {
    const file = join(directory, "pid");
    const ownership = new AbortController();
    const running = runHeldCommand({
      ...base,
      ownership: ownership.signal,
      command: shell(`sleep 1000 & echo $! > ${file}; wait`),
    });
    const pid = Number(await written(file));
    expect(runs(pid)).toBe(true);
    ownership.abort();
    expect(await running).toMatchObject(lost);
    await eventually(() => !runs(pid));
  });

  it.each([
    ["a child that ignores SIGTERM", `env -i sh -c 'trap "" TERM; echo $$ > FILE; exec sleep 1000'; true`],
    ...(process.platform === "linux"
      ? [["an orphan", "echo $(sleep 1000 >/dev/null & echo $!) > FILE; sleep 1000"]]
      : []),
  ])("on a terminal, stops %s when the lock is lost", async (_, script = "") => {
    const file = join(directory, "pid");
    const ownership = new AbortController();
    const command = shell(script.replace("FILE", file));
    const running = runHeldCommand({
      ...base,
      attachment: { ...foreground, onTerminal: true },
      ownership: ownership.signal,
      command,
    });
    const pid = Number(await written(file));
    ownership.abort();
    expect(await running).toMatchObject(lost);
    await eventually(() => !runs(pid));
  });

  /** Runs a script in the background, and stops it once it has written a line to FILE. */
  async function stopped(script: string, killGraceMs: number) {
    const file = join(directory, "log");
    const stop = new AbortController();
    const running = runHeldCommand({
      ...base,
      times: { ...times, killGraceMs },
      attachment: { kind: "background", input: undefined, stop: stop.signal },
      command: shell(script.replaceAll("FILE", file)),
    });
    await written(file);
    stop.abort();
    return { ...(await running), log: readFileSync(file, "utf8") };
  }

  it("kills a command that ignores SIGTERM", async () => {
    const script = "trap '' TERM; echo ready > FILE; while :; do sleep 1; done";
    expect(await stopped(script, 50)).toMatchObject({ exitCode: 137, loss: undefined });
  });

  it("waits for a child that winds down after its script has ended", async () => {
    const child =
      'trap "sleep 0.3; echo done >> FILE; exit" TERM; echo ready > FILE; while :; do sleep 0.05; done';
    expect(await stopped(`sh -c '${child}' 2>/dev/null; true`, 30_000)).toMatchObject({
      log: "ready\ndone\n",
    });
  });

  // Other systems lack these programs.
  it.each(
    process.platform !== "linux"
      ? []
      : [
          ["a process group", "timeout 60 STEP; true"],
          ["a process group, whose parent has exited", "(timeout 60 STEP &); sleep 60"],
          ["a session", "setsid -w STEP; true"],
        ],
  )("stops a step that has %s", async (_, script) => {
    const step = `sh -c 'trap "echo stopped >> FILE; exit" TERM; sleep 60 & echo ready > FILE; wait' >/dev/null 2>&1`;
    const { log } = await stopped(script.replace("STEP", step), 30_000);
    expect(log).toMatch(/^ready\nstopped\n/);
  });

  it("leaves the daemon of a command that ends by itself", async () => {
    const file = join(directory, "pid");
    await runHeldCommand({ ...base, command: shell(`sleep 1000 >/dev/null 2>&1 & echo $! > ${file}`) });
    const pid = Number(await written(file));
    expect(runs(pid)).toBe(true);
    process.kill(pid, "SIGKILL");
  });

  it("does not start the command if the session cannot be renewed", async () => {
    const file = join(directory, "started");
    const outcome = await runHeldCommand({
      ...base,
      client: { ...responsive, keepLeaseAlive: () => Promise.reject(new Error("down")) },
      times: { ...times, silenceMs: 100 },
      command: shell(`echo x > ${file}`),
    });
    expect([outcome.loss?.message, existsSync(file)]).toEqual([
      expect.stringContaining("not renewed"),
      false,
    ]);
  });
});
