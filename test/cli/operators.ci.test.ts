import { once } from "node:events";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { Quorate } from "#sdk";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { eventually, eventuallyPasses } from "../eventually.ts";
import { CliProcess, cli } from "./cli-run.ts";
import { onFastMachine } from "./doctor-report.ts";
import { hasTmux, Screen } from "./screen.ts";

let cluster: LocalCluster;
let client: Quorate;

beforeAll(async () => {
  cluster = await LocalCluster.start({ flags: ["--election-timeout-ms", "2000"] });
  client = await cluster.connect();
});

afterAll(async () => {
  await client.close();
  await cluster[Symbol.asyncDispose]();
});

interface Activity {
  readonly leader: string;
  readonly nodes: readonly { readonly name: string; readonly operationsPerSecond: number }[];
  readonly applications: readonly { readonly writesPerSecond: number }[];
}

describe("top", () => {
  beforeAll(() => {
    let written = 0;
    const writing = setInterval(
      () => void client.put(`/jobs/${written++ % 50}`, "x").catch(() => undefined),
      10,
    );
    return () => clearInterval(writing);
  });

  it("top prints one sample of node activity, as text or JSON", () =>
    eventuallyPasses(async () => {
      const text = await cli(["top", "--once"], cluster);
      expect(text).toMatchObject({ code: 0, stderr: "" });
      expect(text.stdout).toMatch(/3 of 3 nodes, n\d leads in term \d+\n/);
      expect(text.stdout).toMatch(/^put +\d+ +[\d.]+m?s +[\d.]+m?s$/m);
      expect(text.stdout.split("\n").every((line) => line.length <= 80)).toBe(true);
      const activity: Activity = JSON.parse((await cli(["top", "--once", "-o", "json"], cluster)).stdout);
      const rates = activity.nodes.map(({ operationsPerSecond }) => operationsPerSecond);
      expect(Math.max(...rates)).toBeGreaterThan(10);
      expect(activity.applications[0]?.writesPerSecond).toBeGreaterThan(10);
    }));

  it("top streams to a pipe without terminal control codes", async () => {
    await using running = new CliProcess(["top", "--interval", "200ms"], cluster);
    await eventually(() => running.stdout.split("NODE ").length > 3, "three looks");
    running.signal("SIGINT");
    const { code, stdout } = await running.end();
    expect([code, stdout.includes("\u001b")]).toEqual([0, false]);
  });

  it.runIf(hasTmux).each(["q", "C-c"])(
    "top redraws in place on a terminal, and restores the terminal on %s",
    async (key) => {
      const env = {
        QUORATE_ENDPOINTS: cluster.endpoints.join(","),
        QUORATE_CONTEXTS: "/nowhere/contexts.json",
      };
      using screen = new Screen(80, env);
      screen.type("echo before; quorate top --interval 200ms; echo after $?");
      const first = await screen.shows(/APPLICATION/);
      expect(first.join("\n")).not.toContain("before");
      await eventually(async () => screen.lines()[1] !== first[1], "another look");
      const lines = screen.lines();
      expect(lines.filter((line) => line.startsWith("NODE "))).toHaveLength(1);
      expect(lines.every((line) => line.length <= 80)).toBe(true);
      screen.key(key);
      expect((await screen.shows(/^after 0$/m)).join("\n")).toMatch(/before\nafter 0/);
    },
  );
});

describe("doctor", () => {
  const http = (index: number): string => `http://127.0.0.1:${cluster.node(index).httpPort}`;
  const doctor = async (...args: string[]) => {
    const { code, stdout } = await cli(["doctor", ...args], cluster);
    return onFastMachine(code, stdout);
  };

  it("doctor reports a healthy cluster in its output and exit code", () =>
    eventuallyPasses(async () => {
      const { code, output } = await doctor();
      expect([code, output]).toEqual([0, expect.stringMatching(/checked 3 nodes: no problems found\n$/)]);
      expect((await doctor(http(0))).output).toBe("checked 1 node: no problems found\n");
    }));

  it("doctor reports partitions without a worker, but not those being handed over", async () => {
    const assignment = JSON.stringify({ partitions: 3, workers: { a: [0, 1, 2] } });
    await client.put("/shop/orders/workers", assignment);
    expect(await doctor()).toMatchObject({
      code: 0,
      output: expect.stringMatching(/^note {5}no worker is running for the 3 partitions of \/shop\/orders$/m),
    });
    await client.put("/shop/orders/workers/a", "{}");
    await using _lock = await client.lock("/shop/orders/partitions/1");
    const { code, stdout } = await cli(["doctor", "--output", "json"], cluster);
    expect(code).toBe(1);
    expect(JSON.parse(stdout).findings).toContainEqual({
      severity: "risky",
      check: "partitions",
      node: null,
      problem: "2 of 3 partitions of /shop/orders have no owner, though it has 1 worker: 0, 2",
      advice: expect.stringMatching(/^Check the workers' logs/),
    });
    await using worker = await client.partitions("/shop/orders", 3, (signal) => once(signal, "abort"), {
      settleMs: 50,
    });
    await client.delete("/shop/orders/workers/a");
    // The lock taken above still holds one partition, so it does not count as unowned.
    const looks = doctor();
    await eventually(() => worker.owned.length === 2, "the other partitions");
    expect(await looks).toMatchObject({ code: 0 });
  });

  it("doctor finds partition groups under keys without a leading slash, sorted before or after the paths", async () => {
    const roots = ["etcd:-early/jobs", "etcd:app/jobs"];
    // Each group of keys is preceded by more than a page of filler keys.
    const filler = ["etcd:-a", "/filler", "etcd:aa"];
    for (const directory of filler)
      await Promise.all(Array.from({ length: 201 }, (_, at) => client.put(`${directory}/${at}`, "")));
    for (const root of roots) await client.put(`${root}/workers`, '{"partitions":2,"workers":{}}');
    const { stdout } = await cli(["doctor"], cluster);
    for (const root of roots)
      expect(stdout).toContain(`no worker is running for the 2 partitions of ${root}\n`);
    for (const path of [...roots, ...filler]) await client.delete(path, { recursive: true });
  });

  it("doctor names a member that is down and the consequences, and can check a single node", async () => {
    await cluster.kill(2);
    // The stopped node may have been the leader. A read succeeds once the other two agree on a new one.
    await client.get("/jobs/0", { timeoutMs: 60_000 });
    const down = await cli(["doctor"], cluster);
    expect(down).toMatchObject({ code: 1, stderr: "" });
    expect(down.stdout).toMatch(/^error {4}n3: it does not respond/m);
    expect(down.stdout).toMatch(/^warning {2}the cluster stops if one more voter fails: 2 of 3 are healthy/m);
    expect(await cli(["doctor", http(2)])).toMatchObject({
      code: 1,
      stdout: expect.stringMatching(/^error /),
    });
    expect((await cli(["doctor", cluster.node(2).dataDir])).stdout).toBe(
      "checked 1 node: no problems found\n",
    );
    const running = await cli(["doctor", cluster.node(0).dataDir]);
    expect(running).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/^note {5}n1: a running process/),
    });
    await cluster.kill(1);
    await eventually(async () => (await cli(["doctor"], cluster)).code === 3, "the lack of a leader");
    await cluster.kill(0);
    const gone = await cli(["doctor", "--output", "jsonl"], cluster);
    expect(gone.code).toBe(3);
    const findings = gone.stdout
      .trimEnd()
      .split("\n")
      .map((line) => JSON.parse(line) as object);
    expect(findings).toMatchObject(
      [null, ...cluster.endpoints].map((node) => ({ severity: "wrong", check: "reachable", node })),
    );
  });
});
