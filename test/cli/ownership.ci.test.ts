import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { constants, tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from "vitest";
import type { Quorate } from "#sdk";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { eventually } from "../eventually.ts";
import { type CliEnd, CliProcess, cli, isAlive, root } from "./cli-run.ts";

/** A TTL that a test can wait out, and that a busy machine still renews in time. */
const SHORT_TTL = "4s";

let cluster: LocalCluster;
let client: Quorate;
let dir: string;

beforeAll(async () => {
  cluster = await LocalCluster.start({ nodes: 1 });
  client = await cluster.connect();
});

afterAll(async () => {
  await client.close();
  await cluster[Symbol.asyncDispose]();
});

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "quorate-cli-"));
});

afterEach(() => {
  rmSync(dir, { recursive: true, force: true });
});

async function quorate(...args: readonly string[]): Promise<CliEnd> {
  return await cli(args, { endpoints: cluster.endpoints });
}

function start(...args: readonly string[]): CliProcess {
  return new CliProcess(args, { endpoints: cluster.endpoints, env: { DIR: dir } });
}

/** Reads a file in the test's folder. Returns "" if it does not exist yet. */
function read(name: string): string {
  try {
    return readFileSync(join(dir, name), "utf8");
  } catch {
    return "";
  }
}

/** Checks that the lock was released explicitly, rather than by session expiry. */
async function expectReleased(key: string): Promise<void> {
  await using lock = await client.tryLock(key);
  expect(lock).toBeDefined();
}

describe("lock KEY -- command", () => {
  it("runs the command with key and token in its environment, and exits with its code", async () => {
    const end = await quorate(
      ...["lock", "/locks/env", "--", "sh", "-c"],
      'echo "$QUORATE_LOCK_KEY $QUORATE_FENCING_TOKEN"; exit 7',
    );
    expect(end.code).toBe(7);
    expect(end.stderr).toBe("");
    expect(end.stdout).toMatch(/^\/locks\/env [1-9]\d*\n$/);
  });

  it("says that a command does not exist, or cannot be run, and leaves the lock free", async () => {
    const end = await quorate("lock", "/locks/absent", "--", "no-such-command-anywhere");
    expect(end).toMatchObject({ code: 127, stderr: "quorate: no-such-command-anywhere: no such command\n" });
    const text = await quorate("lock", "/locks/absent", "--no-wait", "--", join(root, "README.md"));
    expect(text).toMatchObject({ code: 126, stderr: expect.stringMatching(/^quorate: .*README\.md: .+\n$/) });
    await expectReleased("/locks/absent");
  });

  it("lock never runs two commands at once, and their fencing tokens increase", async () => {
    // mkdir is atomic, so it fails if two commands overlap.
    const work =
      'mkdir "$DIR/held" || echo overlap >> "$DIR/log"; echo "$QUORATE_FENCING_TOKEN" >> "$DIR/log"; sleep 0.3; rmdir "$DIR/held"';
    const contenders = Array.from({ length: 4 }, () => start("lock", "/locks/both", "--", "sh", "-c", work));
    const codes = (await Promise.all(contenders.map((contender) => contender.end()))).map(({ code }) => code);
    expect(codes).toEqual([0, 0, 0, 0]);
    const tokens = read("log").trimEnd().split("\n").map(Number);
    expect(tokens).toHaveLength(4);
    expect(tokens).toEqual([...new Set(tokens)].sort((a, b) => a - b));
  });

  it("prints a release request and its reason, but keeps the lock until the command ends", async () => {
    const work = 'echo held; while [ ! -e "$DIR/end" ]; do sleep 0.05; done';
    await using holder = start("lock", "/locks/asked", "--", "sh", "-c", work);
    await holder.prints(/^held$/m);
    expect(await client.requestRelease("/locks/asked", { note: "the disk\nis needed" })).toBe(true);
    await holder.complains(/\n/);
    expect(await client.leader("/locks/asked")).toBeDefined();
    writeFileSync(join(dir, "end"), "");
    expect(await holder.end()).toMatchObject({
      code: 0,
      stderr:
        "quorate: /locks/asked: somebody asks for it: the disk\\nis needed (it is released when the command ends)\n",
    });
  });

  it("gives up after --wait, and rejects a write fenced with a stale token", async () => {
    await using holder = start("lock", "/locks/waited");
    await holder.prints(/^\d+\n$/);
    const token = holder.stdout.trim();
    const late = await quorate("lock", "/locks/waited", "--wait", "500ms", "--", "true");
    expect(late).toMatchObject({ code: 1, stderr: "quorate: the lock was not free within --wait\n" });
    for (const option of ["--no-wait", "--wait=0", "--wait=1ms"]) {
      expect((await quorate("lock", "/locks/waited", option, "--", "true")).code).toBe(1);
      // A free lock is acquired even if the response takes longer than the wait.
      expect(await quorate("lock", "/locks/free", option, "--timeout=60s", "--", "true")).toMatchObject({
        code: 0,
        stderr: "",
      });
      const permit = ["semaphore", "/permits/free", "--permits", "1", option, "--timeout=60s", "--", "true"];
      expect(await quorate(...permit)).toMatchObject({ code: 0, stderr: "" });
    }

    const fence = ["--fence-key", "/locks/waited", "--fence-token", token];
    expect((await quorate("put", "/fenced", "under the lock", ...fence)).code).toBe(0);
    holder.signal("SIGINT");
    expect(await holder.end()).toMatchObject({ code: 0, stderr: "" });
    const fenced = await quorate("put", "/fenced", "too late", ...fence);
    expect(fenced.code).toBe(5);
    expect(fenced.stderr).toMatch(/^quorate: .*not held under/);
    expect((await quorate("get", "/fenced")).stdout).toBe("under the lock");
  });

  it("lock forwards a signal to the command, and exits with the command's exit code", async () => {
    await using held = start(
      ...["lock", "/locks/signal", "--", "sh", "-c"],
      'trap "exit 9" TERM; echo ready; while :; do sleep 0.05; done',
    );
    await held.prints(/ready/);
    held.signal("SIGTERM");
    expect((await held.end()).code).toBe(9);
    await expectReleased("/locks/signal");
  });

  it.each(["SIGQUIT", "SIGUSR1", "SIGUSR2", "SIGALRM", "SIGHUP"] as const)(
    "forwards %s to the command, and never leaves it running",
    async (signal) => {
      await using held = start("lock", `/locks/${signal}`, "--", "sh", "-c", 'echo "$$"; exec sleep 1000');
      await held.prints(/^\d+\n$/);
      held.signal(signal);
      const { code, stderr } = await held.end();
      expect(code).toBe(128 + constants.signals[signal]);
      expect(stderr).toBe("");
      expect(isAlive(Number(held.stdout))).toBe(false);
      await expectReleased(`/locks/${signal}`);
    },
  );

  it("keeps running when the command handles a forwarded signal", async () => {
    await using held = start(
      ...["lock", "/locks/deals", "--", "sh", "-c"],
      'trap "echo again" USR1 USR2; trap "exit 3" TERM; echo ready; while :; do sleep 0.05; done',
    );
    await held.prints(/ready/);
    held.signal("SIGUSR1");
    await held.prints(/again/);
    held.signal("SIGUSR2");
    await held.prints(/again\nagain/);
    held.signal("SIGTERM");
    expect((await held.end()).code).toBe(3);
  });

  it.each(["SIGKILL", "SIGSEGV"] as const)(
    "kills the command when the lock process is terminated by %s",
    async (signal) => {
      // The command ignores SIGTERM, but it and its children must still be killed.
      await using held = start(
        ...["lock", `/locks/orphan-${signal}`, "--kill-grace", "200ms", "--", "sh", "-c"],
        'trap "" TERM; sleep 1000 & echo "$$ $!"; while :; do sleep 0.05; done',
      );
      await held.prints(/^\d+ \d+\n$/);
      const [command, child] = held.stdout.trim().split(" ").map(Number);
      held.signal(signal);
      await eventually(() => !isAlive(command ?? 0) && !isAlive(child ?? 0), "the command to be gone");
    },
  );

  it("lock stops the command and reports an error when the helper process that supervises it is killed", async () => {
    await using held = start(
      "lock",
      "/locks/unwatched",
      "--",
      "sh",
      "-c",
      'trap "echo heard" WINCH; echo "$$ $PPID"; while :; do sleep 0.1; done',
    );
    await held.prints(/^\d+ \d+\n$/);
    // The command starts before `quorate lock` receives its PID. A forwarded signal proves that the PID has
    // arrived.
    held.signal("SIGWINCH");
    await held.prints(/heard/);
    const [command, guardian] = held.stdout.split(/\s/).map(Number);
    process.kill(guardian ?? 0, "SIGKILL");
    const { code, stderr } = await held.end();
    expect(code).toBe(1);
    expect(stderr).toMatch(/^quorate: sh: its supervisor process was killed/);
    await eventually(() => !isAlive(command ?? 0), "the command to be gone");
  });

  it("rejects an empty command instead of holding the lock forever", async () => {
    for (const command of [[], [""], [" "]]) {
      const end = await quorate("lock", "/locks/empty", "--", ...command);
      expect(end.code).toBe(2);
      expect(end.stderr).toMatch(/^quorate: the command after -- is empty/);
    }
    expect((await quorate("elect", "/leader/empty", "me", "--", "")).code).toBe(2);
  });

  it("the exit code shows that the command never ran when a signal interrupts the wait", async () => {
    const [lock, election] = ["/locks/queued", "/leader/queued"];
    await using _held = await client.lock(lock);
    await using _led = await client.campaign(election, "first");
    const queued = [
      ["SIGTERM", start("lock", lock, "--", "touch", join(dir, "ran"))],
      ["SIGINT", start("elect", election, "second", "--", "touch", join(dir, "ran"))],
      ["SIGHUP", start("lock", lock)],
      ["SIGQUIT", start("elect", election, "third")],
    ] as const;
    await eventually(async () => {
      const entries = await Promise.all([lock, election].map((key) => client.list(key)));
      return entries.every(({ nodes }) => nodes.length === 3);
    }, "all of them to queue");
    for (const [signal, each] of queued) each.signal(signal);
    for (const [signal, each] of queued) {
      const { code, stderr } = await each.end();
      expect(code).toBe(128 + constants.signals[signal]);
      expect(stderr).toMatch(
        new RegExp(`^quorate: interrupted by ${signal} before the (lock|leadership) was held\n$`),
      );
    }
    expect(existsSync(join(dir, "ran"))).toBe(false);
  });

  it("kills the command and exits 5 when the lock expired while the process was suspended", async () => {
    const work = 'echo "$$"; while :; do sleep 0.05; done';
    const args = ["lock", "/locks/slept", "--ttl", SHORT_TTL, "--", "sh", "-c", work];
    await using held = new CliProcess(args, { endpoints: cluster.endpoints, detached: true });
    await held.prints(/^\d+\n$/);
    const command = Number(held.stdout);
    held.signal("SIGSTOP");
    expect((await quorate("lock", "/locks/slept", "--wait", "60s", "--", "true")).code).toBe(0);
    expect(isAlive(command)).toBe(false);
    held.signal("SIGCONT");
    const { code, stderr } = await held.end();
    expect(code).toBe(5);
    expect(stderr).toMatch(/^quorate: \/locks\/slept: the lock may have been lost[^\n]*\n$/);
  });

  it("kills the command and exits 5 when the cluster is gone for too long", async () => {
    await using own = await LocalCluster.start({ nodes: 1 });
    const args = ["lock", "/locks/cut", "--ttl", SHORT_TTL, "--kill-grace", "200ms", "--", "sh", "-c"];
    const stubborn = 'trap "" TERM; echo "$$"; while :; do sleep 0.05; done';
    await using held = new CliProcess([...args, stubborn], { endpoints: own.endpoints });
    await held.prints(/^\d+\n$/);
    const command = Number(held.stdout);
    await own.kill(0);
    // The command ignores SIGTERM, so only SIGKILL after the grace period ends it.
    const { code, stderr } = await held.end();
    expect(code).toBe(5);
    expect(stderr).toMatch(/may have been lost/);
    expect(isAlive(command)).toBe(false);
  });
});

describe("semaphore KEY --permits N -- command", () => {
  it("semaphore runs at most --permits commands at once, and starts the next when one ends", async () => {
    const hold = (): CliProcess =>
      start("semaphore", "/semaphores/x", "--permits", "2", "--", "sh", "-c", "echo held; sleep 60");
    await using first = hold();
    await using second = hold();
    await Promise.all([first.prints(/held/), second.prints(/held/)]);
    const full = await quorate(
      "semaphore",
      "/semaphores/x",
      "--permits",
      "2",
      "--wait",
      "300ms",
      "--",
      "true",
    );
    expect(full).toMatchObject({ code: 1, stderr: "quorate: the permit was not free within --wait\n" });
    first.signal("SIGTERM");
    await first.end();
    const end = await quorate(
      ...["semaphore", "/semaphores/x", "--permits", "2", "--", "sh", "-c"],
      'echo "$QUORATE_SEMAPHORE_KEY $QUORATE_FENCING_TOKEN"',
    );
    expect(end).toMatchObject({ code: 0, stdout: expect.stringMatching(/^\/semaphores\/x [1-9]\d*\n$/) });
  });
});

describe("barrier KEY --parties N", () => {
  it("barrier waits for all parties, and prints the same round for each", async () => {
    const ends = await Promise.all(
      ["a", "b", "c"].map(() => quorate("barrier", "/barriers/x", "--parties", "3")),
    );
    expect(ends.map(({ code }) => code)).toEqual([0, 0, 0]);
    expect(new Set(ends.map(({ stdout }) => stdout)).size).toBe(1);
  });

  it("barrier does not count a party that timed out or was interrupted", async () => {
    const late = await quorate("barrier", "/barriers/y", "--wait", "200ms");
    expect(late).toMatchObject({
      code: 1,
      stderr: "quorate: /barriers/y: not all parties arrived within --wait\n",
    });
    await using waiting = start("barrier", "/barriers/y");
    await eventually(async () => (await quorate("ls", "/barriers/y")).stdout !== "", "the entry of a party");
    waiting.signal("SIGINT");
    expect((await waiting.end()).code).toBe(130);
    expect((await quorate("barrier", "/barriers/y", "--wait", "200ms")).code).toBe(1);
  });
});

describe("elect KEY NAME -- command", () => {
  it("elect runs the command while leading, publishes the leader, and hands over to the next candidate", async () => {
    const nobody = await quorate("elect", "/leader/x");
    expect(nobody).toMatchObject({ code: 1, stderr: "quorate: /leader/x: there is no leader\n" });
    await using observer = start("elect", "/leader/x", "--observe", "--output", "json");
    await observer.prints(/null/);

    await using first = start(
      ...["elect", "/leader/x", "first", "--", "sh", "-c"],
      'echo "$QUORATE_ELECTION_KEY $QUORATE_FENCING_TOKEN"; while :; do sleep 0.05; done',
    );
    await first.prints(/^\/leader\/x [1-9]\d*\n$/);
    const token = Number(first.stdout.split(" ")[1]);
    await using second = start("elect", "/leader/x", "second");
    const candidates = async () => (await quorate("ls", "/leader/x")).stdout.trimEnd().split("\n");
    await eventually(async () => (await candidates()).length === 2, "second to queue");
    expect((await quorate("elect", "/leader/x")).stdout).toBe("first\n");
    expect(JSON.parse((await quorate("elect", "/leader/x", "--output", "json")).stdout)).toEqual({
      key: "/leader/x",
      name: "first",
      token,
    });
    expect(second.stdout).toBe("");
    first.signal("SIGTERM");
    expect((await first.end()).code).toBe(143);
    await second.prints(/^\d+\n$/);
    expect(Number(second.stdout)).toBeGreaterThan(token);
    second.signal("SIGINT");
    expect((await second.end()).code).toBe(0);
    await eventually(() => observer.stdout.trimEnd().split("\n").length >= 4, "the observer to see all");
    observer.signal("SIGINT");
    const seen = (await observer.end()).stdout.trimEnd().split("\n");
    const names = seen.map((line) => (JSON.parse(line) as { name: string | null }).name);
    expect(names.filter((name) => name !== null)).toEqual(["first", "second"]);
    expect(names.at(-1)).toBeNull();
  });
});

describe("once KEY -- command", () => {
  it("once runs the command until it succeeds exactly once across all callers", async () => {
    const work = 'echo x >> "$DIR/runs"; [ "$(wc -l < "$DIR/runs")" = 2 ]';
    const all = [1, 2, 3, 4].map(() => start("once", "/done/migration", "--", "sh", "-c", work));
    const codes = await Promise.all(all.map(async (one) => (await one.end()).code));
    expect(codes.sort()).toEqual([0, 0, 0, 1]);
    expect((await quorate("once", "/done/migration", "--", "false")).code).toBe(0);
    expect(read("runs")).toBe("x\nx\n");
  });
});

describe("cron KEY PATTERN -- command", () => {
  it("cron runs the command once per scheduled time, regardless of its exit code", async () => {
    const work = 'echo "$QUORATE_DUE" >> "$DIR/times"; exit 3';
    const both = [1, 2].map(() => start("cron", "/jobs/report", "* * * * * *", "--", "sh", "-c", work));
    await eventually(() => read("times").trim().split("\n").length >= 3, "three runs");
    for (const one of both) one.signal("SIGTERM");
    for (const one of both) expect((await one.end()).code).toBe(0);
    const times = read("times").trim().split("\n");
    expect(times).toEqual([...new Set(times)].sort());
  });

  it("cron reports a pattern that never matches", async () => {
    const never = await quorate("cron", "/jobs/never", "0 3 31 4 *", "--", "true");
    expect(never).toMatchObject({
      code: 2,
      stderr: 'quorate: cron: pattern: "0 3 31 4 *" never matches\n',
    });
  });
});
