import { readFileSync } from "node:fs";
import { afterAll, beforeAll, expect, it, type TestContext } from "vitest";
import { parse } from "yaml";
import { MembershipRefused, OutcomeUnknown, SpaceExceeded } from "#sdk";
import { root } from "../cli/cli-run.ts";
import { InitCluster } from "../cluster/init-cluster.ts";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { eventually, sleep } from "../eventually.ts";
import { codeBlocks } from "../readme/code-block.ts";
import { deployed, outputOf } from "./program.ts";
import { PrometheusProcess, type Series } from "./prometheus-process.ts";

const alerts = readFileSync(deployed("prometheus/alerts.yml"), "utf8");
/** The shipped alerts with reduced durations and thresholds. alerts.test.yml tests the real values. */
const quick = alerts
  .replace(/for: \w+/g, "for: 1s")
  .replace("[90s]", "[3s]")
  .replace("> 10000", "> 100");
const installed = outputOf("prometheus", ["--version"]) !== undefined;

let cluster: LocalCluster;
let prometheus: PrometheusProcess;

beforeAll(async () => {
  if (!installed) return;
  cluster = await LocalCluster.start({ flags: ["--space-bytes-max", "1048576"], defaultTimeouts: true });
  const targets = [0, 1, 2].map((index) => `127.0.0.1:${cluster.node(index).httpPort}`);
  prometheus = await PrometheusProcess.start(targets, quick);
});

afterAll(async () => {
  await prometheus?.[Symbol.asyncDispose]();
  await cluster?.[Symbol.asyncDispose]();
});

function needPrometheus(skip: TestContext["skip"]): void {
  if (!installed) skip("prometheus is not installed: apt-get install prometheus");
}

/** Repeats `act` until the alert fires, and returns the alert's labels. */
async function fires(alert: string, act = async () => {}): Promise<Readonly<Record<string, string>>> {
  let firing: Series | undefined;
  await eventually(async () => {
    await act();
    [firing] = await prometheus.query(`ALERTS{alertname="${alert}", alertstate="firing"}`);
    return firing !== undefined;
  }, alert);
  return firing?.metric ?? {};
}

/** Returns a handler that ignores errors of these classes. */
function only(...kinds: (new (...args: never[]) => Error)[]): (error: unknown) => void {
  return (error) => {
    if (!kinds.some((kind) => error instanceof kind)) throw error;
  };
}

/** A transfer is rejected while its target lags, and has an unknown outcome while the target restarts. */
const ignoreUnfinishedTransfer = only(MembershipRefused, OutcomeUnknown);

it("each alert fires under its fault, and not otherwise", ({ skip }) => {
  needPrometheus(skip);
  const tests = deployed("prometheus/alerts.test.yml");
  for (const file of [tests, deployed("prometheus/long-outages.test.yml")])
    expect(outputOf("promtool", ["test", "rules", file])).toContain("SUCCESS");
  const { groups } = parse(alerts) as { groups: { rules: { alert: string }[] }[] };
  const names = groups.flatMap(({ rules }) => rules.map(({ alert }) => alert));
  const tested = readFileSync(tests, "utf8");
  expect(names.filter((name) => !tested.includes(`alertname: ${name}\n`))).toEqual([]);
});

it("every dashboard panel has data for a healthy cluster", async ({ skip }) => {
  needPrometheus(skip);
  await using quorate = await cluster.connect();
  const dashboard = JSON.parse(readFileSync(deployed("grafana/quorate.json"), "utf8")) as {
    panels: { title: string; targets?: { expr: string }[] }[];
  };
  const shown = dashboard.panels.flatMap(({ targets = [] }) => targets.map(({ expr }) => expr));
  expect(shown.length).toBeGreaterThan(10);
  const isEmpty = async (expression: string): Promise<boolean> => {
    const asked = expression.replaceAll("$job", "quorate").replaceAll("$__rate_interval", "10s");
    return (await prometheus.query(asked)).length === 0;
  };
  let empty = shown;
  for (let round = 0; empty.length > 0 && round < 60; round++) {
    // Enough puts for the 1-in-16 latency sampling, plus one failing request.
    for (let i = 0; i < 32; i++) await quorate.put("/monitored", "1");
    await quorate.put("/monitored", "1", { fence: { key: "/none", token: 1 } }).catch(() => undefined);
    await sleep(500);
    const answers = await Promise.all(empty.map(isEmpty));
    empty = empty.filter((_, at) => answers[at]);
  }
  expect(empty).toEqual([]);
  expect(await prometheus.query("ALERTS")).toEqual([]);
});

it("an alert fires when the leader changes repeatedly", async ({ skip }) => {
  needPrometheus(skip);
  await using quorate = await cluster.connect();
  const change = () => quorate.transferLeadership().then(() => {}, ignoreUnfinishedTransfer);
  expect(await fires("QuorateLeaderChanges", change)).toMatchObject({ job: "quorate" });
});

it("an alert fires when the store is full", async ({ skip }) => {
  needPrometheus(skip);
  await using quorate = await cluster.connect();
  let written = 0;
  // Keep filling, because compaction frees some space once the store is full.
  const fill = async (): Promise<void> => {
    for (let i = 0; i < 20; i++) {
      await quorate.put(`/full/${written++}`, "x".repeat(20_000)).then(() => {}, only(SpaceExceeded));
    }
  };
  await fires("QuorateSpace", fill);
});

it("an alert fires when backups fail", async ({ skip }) => {
  needPrometheus(skip);
  await using quorate = await cluster.connect();
  const index = ((await cluster.waitForLeader()) + 1) % cluster.size;
  await cluster.shutDown(index);
  cluster.launch(index, ["--backup-dir", "/dev/null/backups", "--backup-every-ms", "1000"]);
  const { name } = cluster.node(index);
  const lead = () => quorate.transferLeadership(name).then(() => {}, ignoreUnfinishedTransfer);
  await fires("QuorateBackupFails", lead);
  await fires("QuorateBackupOld", lead);
});

it("an alert fires when a disk is nearly full", async ({ skip }) => {
  needPrometheus(skip);
  const index = ((await cluster.waitForLeader()) + 1) % cluster.size;
  await cluster.shutDown(index);
  cluster.launch(index, ["--disk-space-min-bytes", String(Number.MAX_SAFE_INTEGER)]);
  const instance = `127.0.0.1:${cluster.node(index).httpPort}`;
  expect(await fires("QuorateDiskLow")).toMatchObject({ instance });
});

it("an alert fires when a member lags", async ({ skip }) => {
  needPrometheus(skip);
  await using quorate = await cluster.connect();
  const leader = await cluster.waitForLeader();
  const away = (leader + 1) % cluster.size;
  await cluster.kill(away);
  const write = async () => void (await quorate.delete("/none"));
  expect(await fires("QuorateMemberLags", write)).toMatchObject({ member: cluster.node(away).name });
  expect(await fires("QuorateNodeDown")).toMatchObject({ job: "quorate" });
});

it("alerts fire when a majority is down, and when all nodes are", async ({ skip }) => {
  needPrometheus(skip);
  await cluster.killLeader();
  expect(await fires("QuorateNoLeader")).toMatchObject({ job: "quorate", severity: "critical" });
  await fires("QuorateNodeWithoutLeader");
  for (const index of [0, 1, 2]) await cluster.kill(index);
  expect(await fires("QuorateUnreachable")).toMatchObject({ job: "quorate", severity: "critical" });
});

it("the manual's job scrapes a cluster from init, and an alert fires for a job without TLS", async ({
  skip,
}) => {
  needPrometheus(skip);
  await using secured = await InitCluster.serving();
  const targets = [secured.address("n1", "http")];
  const blocks = codeBlocks(readFileSync(`${root}/docs/monitoring.md`, "utf8"));
  const { code } = blocks.find((block) => block.code.includes("scrape_configs"));
  const [job] = parse(code.replace(/\S+\.crt/, secured.path("admin", "ca.crt"))).scrape_configs;
  await using working = await PrometheusProcess.start(targets, quick, job);
  await using failing = await PrometheusProcess.start(targets, quick, { ...job, scheme: "http" });
  const has = (server, expression) =>
    eventually(async () => (await server.query(expression)).length > 0, expression);
  await has(working, "quorate_members == 1 unless on () ALERTS");
  await has(failing, 'ALERTS{alertname="QuorateUnreachable", alertstate="firing", job="quorate"}');
});
