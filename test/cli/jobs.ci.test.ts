import { TcpProxy } from "@quorate/testing/network";
import { expect, it } from "vitest";
import { LocalCluster } from "../cluster/local-cluster.js";
import { sleep } from "../eventually.js";
import { CliProcess, isAlive } from "./cli-run.js";

// Every command that runs a job ends it before its successor can start, without any option for that.

const commands = {
  lock: { args: ["lock", "/job"], succeed: (client) => client.lock("/job") },
  "lock --stop-early": { args: ["lock", "/job", "--stop-early"], succeed: (client) => client.lock("/job") },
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
