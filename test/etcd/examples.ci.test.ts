import { execFile } from "node:child_process";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, it } from "vitest";
import { connect } from "#sdk";
import { root } from "../cli/cli-run.ts";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { eventuallyPasses } from "../eventually.ts";
import { goEnvironment, hasGoClient } from "./ecosystem/clients/clients.ts";
import { isInstalled } from "./ecosystem/programs.ts";

const run = promisify(execFile);
const example = (name: string): string => join(root, "docs/examples", name);

let cluster: LocalCluster;
let folder = "";

beforeAll(async () => {
  cluster = await LocalCluster.start({ nodes: 1, etcd: true });
  folder = await mkdtemp(join(tmpdir(), "quorate-examples-"));
});

afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
  await rm(folder, { recursive: true, force: true });
});

/** Builds the Go example with Debian's clientv3, which has the import paths of etcd 3.4. */
async function buildGo(): Promise<string> {
  const source = await readFile(example("worker.go"), "utf8");
  await writeFile(join(folder, "worker.go"), source.replaceAll("/client/v3", "/clientv3"));
  await run("go", ["build", "-o", "worker", "worker.go"], { cwd: folder, env: goEnvironment() });
  return join(folder, "worker");
}

/** Returns the command line of each example whose tools are installed. */
async function workers(): Promise<Map<string, readonly [string, ...string[]]>> {
  const etcd = cluster.etcdEndpoint(0);
  const commands = new Map<string, readonly [string, ...string[]]>();
  commands.set("node", [process.execPath, example("worker.mjs"), cluster.endpoints.join()]);
  if (hasGoClient()) commands.set("go", [await buildGo(), etcd]);
  else console.warn("Go or its etcd client is not installed: the Go example is not run");
  if (isInstalled("python3")) commands.set("python", ["python3", example("worker.py"), `http://${etcd}`]);
  else console.warn("python3 is not installed: the Python example is not run");
  if (isInstalled("curl") && isInstalled("jq"))
    commands.set("curl", ["sh", example("worker.sh"), `http://${etcd}`]);
  else console.warn("curl or jq is not installed: the shell example is not run");
  return commands;
}

it("the examples share a service, a fenced lock and an election", async () => {
  const commands = await workers();
  const names = [...commands.keys()].sort();
  await using quorate = await connect(cluster.endpoints, { sessionTtlMs: 60_000, requestTimeoutMs: 30_000 });
  await quorate.register("/services/workers", "127.0.0.1:9000", { id: "test" });
  const service = await quorate.discover("/services/workers");
  // Hold the lock and the leadership until all workers are queued, so that they really contend.
  const lock = await quorate.lock("/locks/counter");
  const leadership = await quorate.campaign("/elections/scheduler", "test");
  const outputs = Promise.all(
    [...commands.values()].map(async ([program, ...args]) => (await run(program, args)).stdout),
  );
  const until = (read: () => unknown, expected: unknown) =>
    Promise.race([outputs, eventuallyPasses(async () => expect(await read()).toEqual(expected))]);
  const queued = (key: string) => async () => (await quorate.list(key)).nodes.length;

  await until(queued("/locks/counter"), names.length + 1);
  await until(() => service.instances.map(({ id }) => id).sort(), [...names, "test"].sort());
  expect(await quorate.get("/counter")).toBeUndefined();
  await lock.release();
  await until(queued("/elections/scheduler"), names.length + 1);
  expect(await quorate.get("/schedule")).toBeUndefined();
  await leadership.resign();

  const printed = await outputs;
  for (const text of printed) expect(text).toMatch(/found test at 127.0.0.1:9000\n.*led with token \d+/s);
  const counted = [...printed.join("").matchAll(/counted (\d+) with token (\d+)/g)]
    .map(([, count, token]) => ({ count: Number(count), token: Number(token) }))
    .sort((left, right) => left.token - right.token);
  expect(counted.map(({ count }) => count)).toEqual(
    Array.from({ length: 5 * names.length }, (_, at) => at + 1),
  );
  await eventuallyPasses(() => expect(service.instances.length).toBe(1));
});
