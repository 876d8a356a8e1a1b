import { once } from "node:events";
import { hostname } from "node:os";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { JobFailed } from "#sdk";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { eventually, sleep } from "../eventually.ts";
import { CliProcess, cli } from "./cli-run.ts";

const NEVER_SOON = "0 3 29 2 *";

let cluster: LocalCluster;
beforeAll(async () => {
  cluster = await LocalCluster.start({ nodes: 1 });
});
afterAll(() => cluster[Symbol.asyncDispose]());

const quorate = (...args) => cli(args, { endpoints: cluster.endpoints });
const start = (...args) => new CliProcess(args, { endpoints: cluster.endpoints });
const listed = async (key) => JSON.parse((await quorate("cron", "ls", key, "-o", "json")).stdout).jobs[0];

/** Schedules a job that runs only on request, until its client is disposed of. */
async function requestedJob(key, work) {
  const client = await cluster.connect({ applicationName: "shop" });
  client.everyCron(key, NEVER_SOON, work, { onFailure() {} }).catch(() => undefined);
  await eventually(async () => (await listed(key)) !== undefined, "the job's record");
  return client;
}

it("a changed schedule is deployed over three copies, with kills, and only due times run, once each", async () => {
  // The second of each time, modulo 3, names the version.
  const patterns = ["0-57/3 * * * * *", "1-58/3 * * * * *"];
  await using client = await cluster.connect();
  await using stack = new AsyncDisposableStack();
  const copies = [];
  const runs = () =>
    copies.flatMap((copy) =>
      copy.process.stdout
        .split("\n")
        .slice(0, -1)
        .map((due) => ({ copy, dueMs: Date.parse(due) })),
    );
  const deploy = async (version) => {
    const command = ["--ttl", "6s", "--", "sh", "-c", 'echo "$QUORATE_DUE"'];
    const process = stack.use(start("cron", "/deployed", patterns[version], ...command));
    copies.push({ process, version });
    const isQueued = async () =>
      (await client.who("/deployed")).waiters.length === Math.min(copies.length, 3) - 1;
    await eventually(async () => (await listed("/deployed")) !== undefined && (await isQueued()), "the copy");
  };
  const nextRun = async (afterMs) => {
    const find = () => runs().find(({ dueMs }) => dueMs > afterMs);
    await eventually(() => find() !== undefined, "a run");
    return find();
  };
  for (const _ of [1, 2, 3]) await deploy(0);

  // A killed copy restarts with its version, so the lock goes from old to new, back to old, and to new.
  const handovers = [];
  for (const signal of ["SIGTERM", "SIGKILL", "SIGTERM", "SIGKILL", "SIGTERM"]) {
    const { copy, dueMs } = await nextRun(Date.now());
    // Let a time of the other version pass, which that version must not take for a missed one.
    await sleep(dueMs + (copy.version === 0 ? 1_200 : 2_200) - Date.now());
    handovers.push({ version: copy.version, fromMs: dueMs, untilMs: Date.now() });
    copy.process.signal(signal);
    await copy.process.end();
    await eventually(async () => (await client.who("/deployed")).waiters.length < 2, "the takeover");
    await deploy(signal === "SIGKILL" ? copy.version : 1);
  }
  await nextRun(Date.now());

  const all = runs();
  expect(new Set(handovers.map(({ version }) => version)).size).toBe(2);
  expect(new Set(all.map(({ dueMs }) => dueMs)).size).toBe(all.length);
  for (const { copy, dueMs } of all) {
    expect(new Date(dueMs).getUTCSeconds() % 3).toBe(copy.version);
    const inForce = handovers.find(({ fromMs, untilMs }) => fromMs <= dueMs && dueMs <= untilMs);
    expect(inForce?.version ?? copy.version, new Date(dueMs).toISOString()).toBe(copy.version);
  }
}, 180_000);

describe("cron run", () => {
  it("runs the job in the lock's holder, fenced, and leaves the schedule alone", async () => {
    await using client = await requestedJob("/run/ok", () => client.put("/run/out", "1"));
    const { next } = await listed("/run/ok");
    expect(await quorate("cron", "run", "/run/ok")).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/^\/run\/ok succeeded in /),
    });
    expect((await client.get("/run/out")).version).toBe(1);
    const by = { application: "shop", host: hostname() };
    expect(await listed("/run/ok")).toMatchObject({ next, lastSuccess: { client: by }, problems: [] });
  });

  it("reports a failure, which cron ls and doctor explain after a restart, until a run succeeds", async () => {
    let error = new JobFailed("database refused \u001b[2J");
    await using _client = await requestedJob("/run/bad", () => error && Promise.reject(error));
    const why = /\/run\/bad failed in its run of .*, by shop on .*: database refused \P{Cc}+$/mu;
    expect(await quorate("cron", "run", "/run/bad")).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(why),
    });
    await cluster.shutDown(0);
    cluster.launch(0);
    await cluster.waitForLeader();
    expect((await quorate("cron", "ls")).stdout).toMatch(why);
    const findings = async () =>
      JSON.parse((await quorate("doctor", "-o", "json")).stdout).findings.filter(({ problem }) =>
        problem.includes("/run/bad"),
      );
    expect(await findings()).toMatchObject([{ check: "jobs", severity: "risky" }]);
    error = undefined;
    expect((await quorate("cron", "run", "/run/bad")).code).toBe(0);
    expect(await findings()).toEqual([]);
  });

  it("never overlaps a run, and withdraws its request after --wait or Ctrl-C", async () => {
    const first = Promise.withResolvers();
    let runs = 0;
    await using client = await requestedJob("/run/slow", () => ++runs === 1 && first.promise);
    await using running = start("cron", "run", "/run/slow");
    await running.complains(/has started the run/);
    expect(await quorate("cron", "run", "/run/slow", "--wait", "200ms")).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("the request is withdrawn"),
    });
    await using interrupted = start("cron", "run", "/run/slow");
    await interrupted.complains(/waiting for the current run/);
    expect((await quorate("cron", "run", "/run/slow")).stderr).toContain("another request");
    interrupted.signal("SIGINT");
    expect((await interrupted.end()).code).toBe(130);
    expect(await client.get("/run/slow/job-request")).toBeUndefined();
    first.resolve();
    expect((await running.end()).code).toBe(0);
    expect([(await quorate("cron", "run", "/run/slow")).code, runs]).toEqual([0, 2]);
  });

  it("fails when the process ends during the run, and then says that there is none", async () => {
    const client = await requestedJob("/run/gone", (signal) => once(signal, "abort"));
    await using running = start("cron", "run", "/run/gone");
    await running.complains(/has started the run/);
    await client.close();
    expect(await running.end()).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("was interrupted"),
    });
    expect((await quorate("cron", "run", "/run/gone")).stderr).toContain("no process is there");
    expect((await quorate("cron", "run", "/run/none")).stderr).toContain("there is no such job");
  });
});

it("a job keeps running when its quota is full, and is recorded again once there is room", async () => {
  await using client = await cluster.connect();
  await using job = start("cron", "/full/job", "* * * * * *", "--", "echo", "ran");
  const runs = () => job.stdout.split("ran").length;
  await job.prints(/ran/);
  expect((await quorate("quota", "set", "/full", "--bytes", "1")).code).toBe(0);
  await client.delete("/full/job/job-record");
  await job.complains(/its runs are not recorded/);
  const before = runs();
  await eventually(() => runs() > before + 1, "further runs");
  expect((await quorate("quota", "set", "/full", "--bytes", "1MiB")).code).toBe(0);
  await eventually(async () => (await listed("/full/job"))?.lastSuccess !== undefined, "the record");
});

it("a request for a run is refused, and does not hold up the schedule, if the quota has no room for the record", async () => {
  await using client = await requestedJob("/tight/job", () => undefined);
  await client.quota.set("/tight", { bytesMax: (await client.stat("/tight")).bytes + 100 });
  const warnings = vi.spyOn(process, "emitWarning").mockImplementation(() => undefined);
  expect(await quorate("cron", "run", "/tight/job")).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("quota has no room"),
  });
  warnings.mockRestore();
});

it("the exit code of a command is the reason of its failed run", async () => {
  await using job = start("cron", "/exits", NEVER_SOON, "--", "sh", "-c", "exit 3");
  await eventually(async () => (await listed("/exits")) !== undefined, "the job's record");
  expect((await quorate("cron", "run", "/exits")).stderr).toMatch(/failed in its run .*sh exited with 3/);
  await job.complains(/^quorate: sh exited with 3 for /);
});
