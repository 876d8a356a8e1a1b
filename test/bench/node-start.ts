import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join, resolve } from "node:path";
import { assignPorts, listenFlags, PORTS_PER_NODE } from "#common/launcher/node-ports";
import { commandOf } from "../built-checkout.ts";
import { root } from "../cli/cli-run.ts";
import { accepts } from "../cluster/local-cluster.ts";
import { sleep } from "../eventually.ts";
import { freePorts } from "../free-ports.ts";
import { TestProcess } from "../test-process.ts";
import { median } from "./statistics.ts";
import { installedEtcd } from "./systems/etcd.ts";
import { endedChildrenSeconds, processorSeconds } from "./systems/usage.ts";
import type { Table } from "./table.ts";

const POLL_MS = 4;
/** How long the first start runs, so that it has founded its cluster and written its compile cache. */
const FIRST_RUN_MS = 5_000;

/** A way to start a cluster of one node. */
interface Start {
  readonly title: string;
  readonly command: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  readonly clientPort: number;
}

interface Cost {
  readonly cpuMs: number;
  readonly elapsedMs: number;
}

/**
 * Measures a restart of a nearly empty node until it listens for clients, beside the checkout `baseline` and
 * the etcd on PATH, if there is one. Returns the medians of `runs` interleaved rounds.
 */
export async function nodeStartCosts(runs: number, baseline?: string): Promise<Table> {
  const dir = mkdtempSync(join(tmpdir(), "starts-"));
  try {
    const usual = await unitStart("Quorate", root, join(dir, "own"));
    const uncached = { ...usual.env, NODE_DISABLE_COMPILE_CACHE: "1" };
    const starts = [usual, { ...usual, title: "Quorate, no compile cache", env: uncached }];
    if (baseline !== undefined)
      starts.push(await unitStart(basename(baseline), resolve(baseline), join(dir, "baseline")));
    const etcd = await installedEtcd().catch(() => undefined);
    if (etcd !== undefined) starts.push(await etcdStart(etcd.title, join(dir, "etcd")));
    for (const start of starts) await costOf(start, FIRST_RUN_MS);
    const costs = new Map<Start, Cost[]>(starts.map((start) => [start, []]));
    for (let run = 0; run < runs; run += 1) {
      for (const start of starts) costs.get(start)?.push(await costOf(start, 0));
    }
    const rows = [...costs].map(([{ title }, measured]) => [
      title,
      median(measured.map(({ cpuMs }) => cpuMs)).toFixed(0),
      median(measured.map(({ elapsedMs }) => elapsedMs)).toFixed(0),
    ]);
    return [["a node listens after", "CPU ms", "ms"], ...rows];
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
}

/** Starts a node on a folder from `quorate init`, with the command and the cache of the checkout's unit. */
async function unitStart(title: string, checkout: string, dir: string): Promise<Start> {
  const unit = readFileSync(join(checkout, "deploy/systemd/quorate.service"), "utf8");
  const script = /^ExecStart=sh -c '(.*)'$/m.exec(unit)?.[1]?.replaceAll("$$", "$");
  if (script === undefined) throw new Error(`the systemd unit of ${checkout} has an unknown ExecStart`);
  const cli = commandOf(checkout, "quorate");
  const ports = assignPorts(await freePorts(PORTS_PER_NODE));
  mkdirSync(dir, { mode: 0o700 });
  symlinkSync(cli, join(dir, "quorate"));
  execFileSync(process.execPath, [cli, "init", `n1=127.0.0.1:${ports.peer}`, "--dir", join(dir, "cluster")], {
    stdio: "pipe",
  });
  const env = {
    PATH: [dir, dirname(process.execPath), process.env.PATH].join(":"),
    MALLOC_ARENA_MAX: "2",
    QUORATE_CONFIG: join(dir, "cluster/n1/quorate.yaml"),
    ...(unit.includes("XDG_CACHE_HOME") && { XDG_CACHE_HOME: join(dir, "cluster") }),
  };
  const command = ["sh", "-c", `${script} ${listenFlags(ports).join(" ")}`];
  return { title, command, env, clientPort: ports.client };
}

async function etcdStart(title: string, dir: string): Promise<Start> {
  const ports = assignPorts(await freePorts(PORTS_PER_NODE));
  const [client, peer] = [`http://127.0.0.1:${ports.client}`, `http://127.0.0.1:${ports.peer}`];
  const command = [
    ...["etcd", "--data-dir", dir, "--listen-client-urls", client, "--advertise-client-urls", client],
    ...[
      "--listen-peer-urls",
      peer,
      "--initial-advertise-peer-urls",
      peer,
      "--initial-cluster",
      `default=${peer}`,
    ],
  ];
  return { title, command, env: process.env, clientPort: ports.client };
}

/** Starts a node, measures it once it listens, and kills it after `lingerMs`. */
async function costOf({ title, command, env, clientPort }: Start, lingerMs: number): Promise<Cost> {
  const startedMs = performance.now();
  await using node = new TestProcess(command, { env, stdout: "ignore", stderr: "ignore" });
  while (!(await accepts(clientPort))) {
    if (!node.isRunning) throw new Error(`${title} exited with ${node.child.exitCode}`);
    await sleep(POLL_MS);
  }
  const elapsedMs = performance.now() - startedMs;
  const { pid } = node;
  const cpuMs = (processorSeconds([pid]) + endedChildrenSeconds(pid)) * 1_000;
  await sleep(lingerMs);
  return { cpuMs, elapsedMs };
}
