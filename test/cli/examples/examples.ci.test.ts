import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { Quorate } from "#sdk";
import { InitCluster } from "../../cluster/init-cluster.ts";
import { LocalCluster } from "../../cluster/local-cluster.ts";
import { eventually, eventuallyPasses } from "../../eventually.ts";
import { unusedPort } from "../../free-ports.ts";
import { cli, root } from "../cli-run.ts";
import { onFastMachine } from "../doctor-report.ts";
import { hasShell } from "../screen.ts";
import { exampleLines, plainArguments } from "./example-lines.ts";
import { type ExampleRun, exampleRuns } from "./example-runs.ts";
import { type LineEnd, Sandbox } from "./sandbox.ts";

const examples = exampleLines(readFileSync(join(root, "docs/reference/commands.md"), "utf8"));
const commands = [...new Set(examples.map(({ command }) => command))];

let cluster: InitCluster;
let empty: InitCluster;
let stopped: InitCluster;
let moved: InitCluster;
let etcd: LocalCluster;
let client: Quorate;
let sandbox: Sandbox;
let furnished = 0;
/** Stands in for lease 42 of the examples: generated ids are random. */
let lease = 0;
let runs: Readonly<Record<string, ExampleRun>>;
const startedIn = process.cwd();

beforeAll(async () => {
  [cluster, empty, stopped, moved, etcd] = await Promise.all([
    InitCluster.serving(3),
    InitCluster.serving(),
    InitCluster.serving(),
    InitCluster.serving(),
    LocalCluster.start({ nodes: 1, etcd: true }),
  ]);
  await stopped.stop();
  client = await cluster.connect();
  await client.auth.setUser("anna", []);
  sandbox = new Sandbox(cluster.env);
  process.chdir(sandbox.dir);
  await numberedAsPrinted();
  const freePort = await unusedPort();
  runs = exampleRuns({
    endpoints: cluster.address("n1", "client"),
    newEndpoints: empty.address("n1", "client"),
    history: client.historyId ?? "",
    freePort,
    stoppedDir: stopped.path("n1/data"),
    etcdUrl: `http://${etcd.etcdEndpoint(0)}`,
    movedEndpoints: moved.address("n1", "client"),
  });
});

afterAll(async () => {
  process.chdir(startedIn);
  await sandbox[Symbol.asyncDispose]();
  await client.close();
  await Promise.all([cluster, empty, stopped, moved, etcd].map((each) => each[Symbol.asyncDispose]()));
});

/** Creates the lease and the revisions 42, 51 and 120 that the examples refer to. */
async function numberedAsPrinted(): Promise<void> {
  lease = (await client.grantLease(600_000)).id;
  for (let revision = 0; revision < 121;) {
    const isVersion = revision === 41 || revision === 50;
    if (isVersion) await sandbox.run(`quorate config set /config/shop limits '{requests: ${revision}}'`);
    const key = revision % 2 === 0 ? "/app/db" : "/app/config";
    revision = isVersion ? revision + 1 : (await client.put(key, `${revision}`)).revision;
  }
}

/** Creates the data that the examples expect. */
async function createSampleData(): Promise<void> {
  for (const key of ["db", "logo", "nginx.conf", "blue/a"]) await client.put(`/app/${key}`, "{}");
  await client.put("/app/url", "postgres://db");
  await client.put("/app/config", JSON.stringify({ furnished: ++furnished }));
  await client.put("/owner", "me");
  for (const key of ["/app/owner", "/app/green"]) await client.delete(key, { recursive: true });
}

describe("examples in the command help, on a cluster from init", () => {
  it.each(commands)("the help example works: %s", async (command) => {
    for (const { line } of examples.filter((example) => example.command === command)) {
      const show = () => shown(line, runs[line] ?? {});
      // On a busy machine, doctor may meet an election or a follower that lags.
      await (command === "doctor" ? eventuallyPasses(show) : show());
    }
  });

  it("every entry in exampleRuns matches an existing example", () => {
    const lines = examples.map(({ line }) => line);
    expect(Object.keys(runs).filter((line) => !lines.includes(line))).toEqual([]);
  });
});

async function shown(line: string, run: ExampleRun): Promise<void> {
  const { shell, until, instead = [], beside = [], besidePrinted = /(?:)/, prints = /(?:)/, code = 0 } = run;
  if (shell !== undefined && !hasShell(shell)) {
    console.log(`not tried, without ${shell}: ${line}`);
    return;
  }
  await createSampleData();
  for (const step of run.before ?? []) expect(await ran(step), step).toMatchObject({ code: 0 });
  const others = beside.map((other) => sandbox.start(other));
  await eventually(() => others.every(({ output }) => besidePrinted.test(output)), `${beside} to print`);
  const here = instead
    .reduce((text, [printed, replacement]) => text.replace(printed, replacement), line)
    .replace(/(?<=lease(?: [a-z-]+)? )42\b/, String(lease))
    .replace(/10\.0\.0\.(\d):740([12])/g, (_, n, port) =>
      cluster.address(`n${n}`, port === "1" ? "peer" : "http"),
    );
  Object.assign(sandbox.env, (run.on === undefined ? cluster : { empty, moved }[run.on]).env);
  const changing = until === undefined ? undefined : setInterval(change, 200);
  try {
    const end =
      shell === undefined && until === undefined
        ? await ran(here)
        : await sandbox.run(here, { until, shell });
    expect(onFastMachine(end.code, end.output), here).toEqual({
      code,
      output: expect.stringMatching(prints),
    });
  } finally {
    clearInterval(changing);
    Object.assign(sandbox.env, cluster.env);
  }
  if (run.after !== undefined) expect(await ran(run.after), run.after).toMatchObject({ code: 0 });
}

/** Runs a line to completion: in-process, unless it needs a shell or may spawn a program. */
async function ran(line: string): Promise<LineEnd> {
  const args = plainArguments(line);
  if (args === undefined || args.includes("--")) return await sandbox.run(line);
  const { code, stdout, stderr } = await cli(args, { env: sandbox.env });
  return { code, output: stdout + stderr };
}

/** Makes a change, so that the watch examples print something. */
function change(): void {
  const changes = [
    client.put("/app/db", "changed"),
    client.put("/app/gone", "soon"),
    client.delete("/app/gone"),
  ];
  Promise.all(changes).catch(() => undefined);
}
