import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { eventually } from "../../../../test/eventually.js";
import { type HeldCommand, type HeldOutcome, runHeldCommand as run } from "./held-command.js";

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "quorate-held-"));
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

/** Use the compiled file, because Node.js runs it directly. */
const guardian = new URL("../../../dist/commands/lock/guardian.js", import.meta.url);
const runHeldCommand = (held: HeldCommand): Promise<HeldOutcome> => run(held, guardian);

const owned = new AbortController().signal;
const shell = (script: string) => ["sh", "-c", script] as const;
const base = { env: {}, ownership: owned, killGraceMs: 5_000, onTerminal: false };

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
      kind: "ended",
      exitCode: 7,
    });
  });

  it("returns 128 plus the signal number when a signal kills the command", async () => {
    expect(await runHeldCommand({ ...base, command: shell("kill -9 $$") })).toEqual({
      kind: "ended",
      exitCode: 137,
    });
  });

  it("reports a command that cannot be started", async () => {
    await expect(runHeldCommand({ ...base, command: ["/nonexistent/command"] })).rejects.toMatchObject({
      exitCode: 127,
    });
  });

  it("does not start the command if the lock is already lost", async () => {
    const file = join(directory, "started");
    const outcome = await runHeldCommand({
      ...base,
      ownership: AbortSignal.abort(),
      command: shell(`echo x > ${file}`),
    });
    expect(outcome).toEqual({ kind: "lost" });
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
    expect(await running).toEqual({ kind: "lost" });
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
    const running = runHeldCommand({ ...base, onTerminal: true, ownership: ownership.signal, command });
    const pid = Number(await written(file));
    ownership.abort();
    expect(await running).toEqual({ kind: "lost" });
    await eventually(() => !runs(pid));
  });

  it("kills a command that ignores SIGTERM", async () => {
    const file = join(directory, "ready");
    const ownership = new AbortController();
    const running = runHeldCommand({
      ...base,
      killGraceMs: 50,
      ownership: ownership.signal,
      command: shell(`trap '' TERM; echo ready > ${file}; while :; do sleep 1; done`),
    });
    await written(file);
    ownership.abort();
    expect(await running).toEqual({ kind: "lost" });
  });
});
