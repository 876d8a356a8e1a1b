import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { JepsenRun } from "./jepsen-run.ts";

/** The core workloads, under the most disruptive faults. */
const HURT = [
  ...["--workload", "register,counter,lock,election,lease,watch", "--nemesis", "kill,pause,partition"],
  ...["--time-limit", "20", "--rate", "100", "--seed", "11"],
];

/** A partitioned leader with pinned clients, whose stale reads are detected however slow the machine is. */
const CANARY = [
  ...["--workload", "register", "--nemesis", "partition-leader", "--unsafe-test", "skip-read-index"],
  ...["--time-limit", "15", "--rate", "200", "--seed", "11"],
];

/**
 * All other workloads at once, with paused clients but no server faults, to check that their calls match the
 * API.
 */
const CALM = [
  ...[
    "--workload",
    "append,list-append,set,counter,lock,semaphore,election,partition,queue,lease,bank,config,watch",
  ],
  ...["--time-limit", "15", "--rate", "80", "--seed", "12", "--nemesis", "client-pause"],
];

/**
 * The two runs execute concurrently, since each issues operations at a fixed rate for a fixed time and is
 * mostly idle. The second looks for free ports only after the first has bound its ports.
 */
describe("quorate-jepsen", () => {
  const runs: JepsenRun[] = [];
  let honest: JepsenRun;
  let canary: JepsenRun;

  beforeAll(async () => {
    honest = new JepsenRun(...HURT);
    runs.push(honest);
    await honest.begun();
    canary = new JepsenRun(...CANARY);
    runs.push(canary);
  });

  afterAll(async () => {
    await Promise.all(runs.map((run) => run[Symbol.asyncDispose]()));
  });

  test("finds nothing wrong with a cluster whose nodes are killed, paused and partitioned", async () => {
    const { code, output } = await honest.end();
    expect(honest.results.verdict, output).toBe("ok");
    expect(code).toBe(0);
  });

  test("detects the stale reads of a deliberately broken server that skips ReadIndex", async () => {
    const { code, output } = await canary.end();
    expect(canary.results.verdict, output).toBe("illegal");
    expect(code).toBe(1);
  });

  test("finds no violation when the non-core workloads run against an existing cluster", async () => {
    await using cluster = await LocalCluster.start({ defaultTimeouts: true });
    const told = join(cluster.dir, "told");
    const own = ["--endpoints", cluster.endpoints.join(","), "--nemesis-command", `>>${told} echo`];
    await using run = new JepsenRun(...CALM, ...own);
    const { code, output } = await run.end();
    expect(readFileSync(told, "utf8")).toMatch(/^strike\nheal\n/);
    expect(run.results.verdict, output).toBe("ok");
    expect(code).toBe(0);
    await cluster.waitForAgreement();

    // The operation counts must exclude the final reads, which do not show that the workload did anything
    // during the run.
    const reads = run.historyOf("bank").filter(({ f, type }) => f === "read" && type === "ok");
    const underLoad = reads.filter(({ process }) => typeof process === "number");
    expect(underLoad.length).toBeLessThan(reads.length);
    expect(run.results.operations.bank?.read?.ok).toBe(underLoad.length);
  });

  test("runs a secured cluster regardless of the user's configured output format", async () => {
    vi.stubEnv("QUORATE_OUTPUT", "json");
    await using run = new JepsenRun(
      ...["--workload", "register", "--secure", "--nemesis", "none", "--time-limit", "5", "--rate", "20"],
    );
    vi.unstubAllEnvs();
    const { code, output } = await run.end();
    expect(run.results.verdict, output).toBe("ok");
    expect(code).toBe(0);
  });

  test("on an internal failure, stops its clients and exits with a distinct code", async () => {
    await using cluster = await LocalCluster.start({ nodes: 1, defaultTimeouts: true });
    const own = ["--endpoints", cluster.endpoints.join(","), "--nemesis-command", "false"];
    await using run = new JepsenRun(
      "--nemesis",
      "client-pause",
      "--time-limit",
      "15",
      "--rate",
      "20",
      ...own,
    );
    const { code, output } = await run.end();
    expect(output).toMatch(/^the experiment failed: --nemesis-command: false strike exited with 1/m);
    expect(code).toBe(4);
  });
});
