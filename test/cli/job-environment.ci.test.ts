import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import type { Quorate } from "#sdk";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { isInstalled } from "../etcd/ecosystem/programs.ts";
import { eventually, sleep } from "../eventually.ts";
import { TestProcess } from "../test-process.ts";
import { CLI, isAlive } from "./cli-run.ts";
import { AS_NOBODY, canDropKill, WITHOUT_KILL } from "./other-user.ts";

// A job gets what a shell would give it.

const QUORATE = `'${process.execPath}' '${CLI}'`;

let cluster: LocalCluster;
let client: Quorate;
let folder: string;

beforeAll(async () => {
  cluster = await LocalCluster.start({ nodes: 1 });
  client = await cluster.connect();
  folder = mkdtempSync(join(tmpdir(), "quorate-job-"));
  chmodSync(folder, 0o777);
});

afterAll(async () => {
  await client.close();
  await cluster[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true, force: true });
});

/** Starts a line of the shell in a session of its own, with or without a terminal. */
function start(line: string, { onTerminal = false, variables = {} } = {}) {
  const env = { ...process.env, SHELL: "/bin/sh", QUORATE_ENDPOINTS: cluster.endpoints.join(), ...variables };
  const command = onTerminal ? ["script", "-qec", line, "/dev/null"] : ["sh", "-c", line];
  const shell = new TestProcess(command, { cwd: folder, env, detached: true, stdin: "pipe" });
  onTestFinished(() => shell.kill());
  return {
    type: (text: string) => shell.child.stdin.write(text),
    prints: (pattern: RegExp) => eventually(() => pattern.exec(shell.output), `the output ${pattern}`),
    ended: shell.ended.then(({ code }) => ({ code, output: shell.output.replaceAll("\r", "") })),
  };
}

const jobs = {
  lock: "lock /job",
  semaphore: "semaphore /permits",
  elect: "elect /election a",
  "queue consume": "queue consume /queue --count 1",
};

describe.runIf(process.platform === "linux")("on Linux", () => {
  it.each(Object.entries(jobs))("the job of %s gets the caller's open files", async (_, command) => {
    await client.queue("/queue").send("task");
    const job = "sh -c 'echo three >&3; echo four >&4; echo none >&5; echo nine >&9'";
    const { ended } = start(`${QUORATE} ${command} -- ${job} 3>&1 4>&1 5>/dev/null 9>file && cat file`);
    expect(await ended).toEqual({ code: 0, output: "three\nfour\nnine\n" });
  });

  it("a job gets none of the files and connections of quorate", async () => {
    const list = "sh -c 'ls /proc/$$/fd; true'";
    expect(await start(`${QUORATE} lock /job -- ${list}`).ended).toEqual(await start(list).ended);
  });

  it("a consumer opens its message as /dev/stdin, also without a temporary directory", async () => {
    await client.queue("/mail").send("to Ann");
    const variables = { TMPDIR: "/nonexistent" };
    const consumer = start(`${QUORATE} queue consume /mail --count 1 -- cat /dev/stdin`, { variables });
    expect(await consumer.prints(/to Ann|exited with/)).toContain("to Ann");
    expect(await consumer.ended).toEqual({ code: 0, output: "to Ann" });
  });

  it.each([
    ["cp /bin/true busy; exec 7>>busy", "./busy", "text file is busy"],
    ["touch plain", "./plain/job", "not a directory"],
    ["ln -s loop loop", "./loop", "too many symbolic links encountered"],
    ["touch text", "./text", "permission denied"],
  ])("after `%s`, the job %s fails with a plain error", async (before, program, reason) => {
    expect(await start(`${before}; ${QUORATE} lock /job -- ${program}`).ended).toEqual({
      code: 126,
      output: `quorate: ${program}: ${reason}\n`,
    });
  });
});

it("a job that runs under nohup keeps its lock after SIGHUP", async () => {
  const job = `nohup sh -c 'echo ready; read line; echo $line'`;
  const holder = start(`echo pid $$; exec ${QUORATE} lock /hangup -- ${job}`);
  process.kill(Number((await holder.prints(/pid (\d+)\s+ready/))[1]), "SIGHUP");
  await sleep(500);
  expect(await client.tryLock("/hangup")).toBeUndefined();
  holder.type("survived\n");
  expect(await holder.ended).toMatchObject({ code: 0, output: expect.stringContaining("survived") });
});

describe.runIf(isInstalled("script"))("on a terminal, a job with redirected input", () => {
  it("prompts on /dev/tty", async () => {
    const job = `sh -c 'echo Password: >/dev/tty; read word </dev/tty; echo "$word, $(cat)"'`;
    const holder = start(`echo rows | ${QUORATE} lock /job -- ${job}`, { onTerminal: true });
    await holder.prints(/Password:/);
    holder.type("sesame\n");
    expect(await holder.ended).toMatchObject({ code: 0, output: expect.stringContaining("sesame, rows") });
  });

  it("gets no descriptor of quorate or its guardian", async () => {
    const list = (prefix) =>
      start(`${prefix} sh -c 'ls /proc/$$/fd; true' </dev/null`, { onTerminal: true }).ended;
    expect(await list(`${QUORATE} lock /job --`)).toEqual(await list(""));
  });

  it.for(["SIGSTOP", "SIGKILL", "SIGINT"])(
    "ends in a group of its own when the terminal's gets %s",
    async (signal) => {
      const job = `timeout 600 sh -c 'echo "step $$ "; exec sleep 600'`;
      const line = `trap : INT; echo pid $$; ${QUORATE} lock /${signal} --ttl 4s -- ${job} </dev/null`;
      const holder = start(`trap "" HUP; ${line}`, { onTerminal: true });
      const [group, step] = (await holder.prints(/pid (\d+)\s+step (\d+) /)).slice(1).map(Number);
      onTestFinished(() => {
        for (const pid of [step, -group]) if (isAlive(Math.abs(pid))) process.kill(pid, "SIGKILL");
      });
      process.kill(-group, signal);
      await client.withLock(`/${signal}`, () => undefined);
      await eventually(() => !isAlive(step), "the step to end");
    },
  );

  it("ends soon after its group is killed, also without its variables, and leaves its daemon", async () => {
    writeFileSync(
      join(folder, "steps.sh"),
      `setsid -w sh -c 'sleep 600 </dev/null >/dev/null 2>&1 & echo "daemon $! "; sleep 2'
      env -i PATH="$PATH" timeout 600 sh -c 'echo "step $$ "; exec sleep 600'; true`,
    );
    const line = `trap "" HUP; echo pid $$; ${QUORATE} lock /steps --ttl 4s -- sh steps.sh </dev/null`;
    const printed = await start(line, { onTerminal: true }).prints(/pid (\d+)\s+daemon (\d+) \s+step (\d+) /);
    const [group, daemon, step] = printed.slice(1).map(Number);
    onTestFinished(() => {
      for (const pid of [daemon, step].filter(isAlive)) process.kill(pid, "SIGKILL");
    });
    // The second guardian looks for new steps at each renewal, and the lock lasts only if there is one.
    await sleep(5_000);
    process.kill(-group, "SIGKILL");
    await eventually(() => !isAlive(step), "the step to end");
    expect(isAlive(daemon)).toBe(true);
  });

  it("gets Ctrl-C once, and a SIGINT that is sent to quorate alone", async () => {
    writeFileSync(
      join(folder, "signals.cjs"),
      `let count = 0;
      process.on("SIGINT", () => console.log("interrupted " + ++count));
      process.on("SIGUSR2", () => process.exit(count));
      setInterval(() => {}, 1000);
      console.log("ready");`,
    );
    const line = `echo pid $$; exec ${QUORATE} lock /job -- '${process.execPath}' signals.cjs </dev/null`;
    const holder = start(line, { onTerminal: true });
    const pid = Number((await holder.prints(/pid (\d+)\s+ready/))[1]);
    holder.type("\x03");
    await holder.prints(/interrupted 1/);
    // Two signals that are pending together count as one.
    await sleep(500);
    process.kill(pid, "SIGINT");
    await holder.prints(/interrupted 2/);
    await sleep(500);
    process.kill(pid, "SIGUSR2");
    expect((await holder.ended).code).toBe(2);
  });
});

describe.runIf(canDropKill())("a step of another user", () => {
  const stops = {
    "gets SIGTERM": ({ quorate }) => process.kill(quorate, "SIGTERM"),
    "loses its guardian": ({ guardian }) => process.kill(guardian, "SIGKILL"),
    "gets Ctrl-C": ({ holder }) => holder.type("\x03"),
  };

  it.for([
    ["lock /migrate", "gets SIGTERM"],
    ["cron /nightly '* * * * * *'", "gets SIGTERM"],
    ["queue consume /steps", "gets SIGTERM"],
    ["lock /migrate", "loses its guardian"],
    ...(isInstalled("script") ? [["lock /migrate", "gets Ctrl-C"]] : []),
  ])("keeps the lock until it ends, when %s %s", async ([command, stop]) => {
    await client.queue("/steps").send("task");
    const step = `sh -c 'trap "" INT; echo "guardian $0 step $$ of $1 "; exec sleep 600' $PPID $QUORATE_LOCK_KEY`;
    writeFileSync(join(folder, "job.sh"), `${AS_NOBODY} ${step} & wait`);
    const line = `echo pid $$; exec ${WITHOUT_KILL} ${QUORATE} ${command} --kill-grace 100ms -- sh job.sh`;
    const holder = start(line, { onTerminal: stop === "gets Ctrl-C" });
    const printed = await holder.prints(/pid (\d+)\s+guardian (\d+) step (\d+) of (\S+) /);
    const [quorate, guardian, pid] = printed.slice(1, 4).map(Number);
    onTestFinished(() => void (isAlive(pid) && process.kill(pid, "SIGKILL")));
    const isHeld = async () => (await client.list(printed[4])).nodes.some(({ entry }) => entry?.lease > 0);
    stops[stop]({ holder, quorate, guardian });
    await holder.prints(new RegExp(`not permitted to signal process ${pid} `));
    await sleep(1_000);
    expect(await isHeld()).toBe(true);
    process.kill(pid, "SIGKILL");
    expect((await holder.ended).output.match(/not permitted/g)).toHaveLength(1);
    await eventually(async () => !(await isHeld()));
  });
});
