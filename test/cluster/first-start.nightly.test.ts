import { randomInt } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, expect, it } from "vitest";
import { connect } from "#sdk";
import { cli } from "../cli/cli-run.ts";
import { InitCluster } from "./init-cluster.ts";
import { LocalCluster } from "./local-cluster.ts";

const CLUSTERS = 30;
/** The command starts within this time after the nodes, which spans their first election. */
const START_MS = 2_500;

/** A cluster with users, but without authentication, and with etcd's API. */
let source: LocalCluster;
const fileOf = (name: string) => `${source.dir}/${name}`;

beforeAll(async () => {
  source = await LocalCluster.start({ nodes: 1, etcd: true });
  await using client = await source.connect();
  await client.put("/a", "kept");
  const { token } = await client.auth.enable();
  await using root = await source.connect({ token });
  const asRoot = { endpoints: source.endpoints, env: { QUORATE_TOKEN: token } };
  await root.auth.setUser("shop", []);
  await cli(["backup", "create", fileOf("closed")], asRoot);
  await root.auth.disable();
  await cli(["backup", "create", fileOf("open")], asRoot);
  writeFileSync(fileOf("export"), (await cli(["export", "/"], source)).stdout);
});
afterAll(() => source?.[Symbol.asyncDispose]());

/** Each command with its exit code. */
const commands = {
  credentials: [0, (cluster) => ["credentials", "shop", "/orders", "--dir", cluster.path("shop")]],
  "a restore": [0, () => ["backup", "restore", fileOf("closed")]],
  "a forced restore of an open cluster": [2, () => ["backup", "restore", fileOf("open"), "--force"]],
  "an import": [0, () => ["import", fileOf("export")]],
  "an import of etcd": [0, () => ["import", "etcd", "--from", source.etcdEndpoint(0), "--until-caught-up"]],
};
const kinds = Object.keys(commands);

/** Calls one node without credentials until `isDone`, and resolves to the number of calls that it served. */
async function servedCalls(cluster: InitCluster, name: string, isDone: () => boolean): Promise<number> {
  const tls = { ca: readFileSync(cluster.path("admin/ca.crt")) };
  await using client = await connect(cluster.address(name, "client"), { session: false, tls });
  const timeoutMs = 250;
  let [served, hasRejected] = [0, false];
  while (!isDone() || (served === 0 && !hasRejected)) {
    const read = client.get("/a", { consistency: "serializable", timeoutMs });
    for (const end of await Promise.allSettled([read, client.put("/b", "", { timeoutMs })])) {
      if (end.status === "fulfilled") served += 1;
      else hasRejected ||= end.reason.code === "UNAUTHENTICATED";
    }
    await sleep(10);
  }
  return served;
}

it.each(Array.from({ length: CLUSTERS }, (_, at) => [at + 1, kinds[at % kinds.length]]))(
  "cluster %d serves nobody without credentials when %s runs at a random moment of its start",
  async (_, kind) => {
    const [code, argsOf] = commands[kind];
    const delayMs = randomInt(START_MS);
    await using cluster = await InitCluster.write(3);
    let isDone = false;
    const served = cluster.names.map((name) => servedCalls(cluster, name, () => isDone));
    for (const name of cluster.names) cluster.start(name);
    await sleep(delayMs);
    const end = await cluster.admin(...argsOf(cluster));
    isDone = true;
    expect(await Promise.all(served), `after ${delayMs} ms`).toEqual([0, 0, 0]);
    expect(end.code, `after ${delayMs} ms: ${end.stderr}`).toBe(code);
    expect((await cluster.admin("auth", "whoami")).stdout).toMatch(/^user +root$/m);
  },
);
