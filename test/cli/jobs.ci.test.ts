import { expect, it } from "vitest";
import { TcpProxy } from "#testing/network";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { eventually, sleep } from "../eventually.ts";
import { CliProcess, isAlive } from "./cli-run.ts";

// Every command that runs a job ends it before its successor can start, without any option for that.

const commands = {
  lock: { args: ["lock", "/job"], succeed: (client) => client.lock("/job") },
  semaphore: { args: ["semaphore", "/job"], succeed: (client) => client.semaphore("/job", 1) },
  elect: { args: ["elect", "/job", "a"], succeed: (client) => client.campaign("/job", "b") },
  once: { args: ["once", "/job"], succeed: (client) => client.lock("/job") },
  cron: { args: ["cron", "/job", "* * * * * *"], succeed: (client) => client.lock("/job") },
  consume: { args: ["queue", "consume", "/queue"], succeed: (client) => client.queue("/queue").receive() },
};

const faults = {
  "is cut off": (_holder: CliProcess, proxy: TcpProxy) => proxy.close(),
  "is killed": (holder: CliProcess) => holder.signal("SIGKILL"),
  "is suspended": (holder: CliProcess) => holder.signal("SIGSTOP"),
};

const STUBBORN = 'trap "echo warned" TERM; echo $$; while :; do sleep 0.1; done';

const cases = [
  ...Object.keys(commands).map((name) => [name, "is cut off"]),
  ...["cron", "consume"].flatMap((name) => [
    [name, "is killed"],
    [name, "is suspended"],
  ]),
];

it.concurrent.each(cases)("%s warns and kills its job in time when it %s", async (name, fault) => {
  const { args, succeed } = commands[name];
  // The command follows the leader to its advertised address, so that must be the proxy's.
  await using cluster = await LocalCluster.start({ nodes: 1 });
  using proxy = await TcpProxy.open(cluster.node(0).clientPort);
  await cluster.shutDown(0);
  cluster.launch(0, ["--client-advertise", proxy.address]);
  await cluster.waitForLeader();
  await using successor = await cluster.connect({ followLeader: false });
  await successor.queue("/queue").send("task");
  const line = [...args, "--ttl", "8s", "--", "sh", "-c", STUBBORN];
  await using holder = new CliProcess(line, { endpoints: [proxy.address] });
  await holder.prints(/^\d+\n/);
  const job = Number(holder.stdout);
  // Outlast the limit on silence while the cluster responds.
  await sleep(5_000);
  expect([holder.stdout, isAlive(job)]).toEqual([`${job}\n`, true]);

  faults[fault](holder, proxy);
  await succeed(successor);
  expect([holder.stdout, isAlive(job)]).toEqual([`${job}\nwarned\n`, false]);
  holder.signal("SIGKILL");
});

/** A job that gives up its work at SIGTERM, and exits with 0. */
const OBLIGING = ["--", "sh", "-c", 'trap "exit 0" TERM; echo begun; while :; do sleep 0.1; done'];

it("queue consume keeps the message of a job that it stopped in an outage", async () => {
  await using cluster = await LocalCluster.start({ nodes: 1 });
  await using client = await cluster.connect();
  await client.queue("/queue").send("task");
  const line = ["queue", "consume", "/queue", "--ttl", "30s", "--kill-grace", "23s", ...OBLIGING];
  await using consumer = new CliProcess(line, { endpoints: cluster.endpoints });
  await consumer.prints(/begun/);
  // The guardian stops the job after 4 s without a renewal, long before the session expires.
  consumer.signal("SIGSTOP");
  await sleep(5_000);
  consumer.signal("SIGCONT");
  await consumer.complains(/sh was stopped for .* so the message is not done: the session was not renewed/);
  await consumer.prints(/begun\nbegun/);
});

it("queue consume keeps the message of a job that it stopped at a signal", async () => {
  await using cluster = await LocalCluster.start({ nodes: 1 });
  await using client = await cluster.connect();
  await client.queue("/queue").send("task");
  const line = ["queue", "consume", "/queue", ...OBLIGING];
  await using consumer = new CliProcess(line, { endpoints: cluster.endpoints });
  await consumer.prints(/begun/);
  consumer.signal("SIGTERM");
  const { code, stderr } = await consumer.end();
  const { ready, delayed } = await client.queue("/queue").count();
  expect([code, ready + delayed, stderr]).toEqual([0, 1, expect.stringContaining("the message is not done")]);
});

it("once records no success for a job that was asked to end", async () => {
  await using cluster = await LocalCluster.start({ nodes: 1 });
  await using client = await cluster.connect();
  await using caller = new CliProcess(["once", "/job", ...OBLIGING], { endpoints: cluster.endpoints });
  await caller.prints(/begun/);
  caller.signal("SIGTERM");
  const { code, stderr } = await caller.end();
  expect([code, await client.get("/job")]).toEqual([143, undefined]);
  expect(stderr).toContain("no success is recorded");
});

it("queue consume starts no supervisor for each message, and gives each job its own input and variables", async () => {
  await using cluster = await LocalCluster.start({ nodes: 1 });
  await using client = await cluster.connect();
  for (const text of ["a", "b", "c"]) await client.queue("/queue").send(text);
  const script = 'echo "$PPID $QUORATE_FENCING_TOKEN $(cat)"';
  const line = ["queue", "consume", "/queue", "--count", "3", "--", "sh", "-c", script];
  await using consumer = new CliProcess(line, { endpoints: cluster.endpoints });
  const jobs = (await consumer.end()).stdout.trim().split("\n");
  const distinct = (column: number) => [...new Set(jobs.map((job) => job.split(" ")[column]))];
  expect([distinct(0).length, distinct(1).length, distinct(2)]).toEqual([1, 3, ["a", "b", "c"]]);
});

it("lock kills what a job leaves behind after SIGHUP, except a daemon in its own session", async () => {
  await using cluster = await LocalCluster.start({ nodes: 1 });
  const child = "sh -c 'echo $$; exec sleep 100 >/dev/null 2>&1'";
  const detach =
    'const c = child_process.spawn("sleep", ["100"], { detached: true, stdio: "ignore" }); c.unref(); console.log(String(c.pid))';
  const script = `trap "" HUP; left=$(${child} &); daemon=$("$0" -e '${detach}'); trap "exit 0" HUP; echo $left $daemon; while :; do sleep 0.1; done`;
  const line = ["lock", "/job", "--kill-grace", "200ms", "--", "sh", "-c", script, process.execPath];
  await using holder = new CliProcess(line, { endpoints: cluster.endpoints });
  await holder.prints(/^\d+ \d+\n/);
  const [left, daemon] = holder.stdout.split(" ").map(Number);
  holder.signal("SIGHUP");
  expect((await holder.end()).code).toBe(0);
  await eventually(() => !isAlive(left));
  expect(isAlive(daemon)).toBe(true);
  process.kill(daemon, "SIGKILL");
});
