import { spawnSync } from "node:child_process";
import { afterAll, beforeAll, expect, it } from "vitest";
import { LocalCluster } from "./local-cluster.ts";

let cluster: LocalCluster;

beforeAll(async () => {
  cluster = await LocalCluster.start({ flags: ["--metric-names", "etcd", "--space-bytes-max", "0"] });
});

afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
});

/** Fetches a node's metrics, keyed by name and labels. */
async function metrics(index: number): Promise<ReadonlyMap<string, number>> {
  const response = await fetch(`http://127.0.0.1:${cluster.node(index).httpPort}/metrics`);
  expect(response.status).toBe(200);
  const lines = (await response.text()).split("\n").filter((line) => line !== "" && !line.startsWith("#"));
  return new Map(
    lines.map((line) => {
      const at = line.lastIndexOf(" ");
      return [line.slice(0, at), Number(line.slice(at + 1))];
    }),
  );
}

it("metrics report cluster health and client activity", async () => {
  await using quorate = await cluster.connect();
  for (let i = 0; i < 64; i += 1) await quorate.put(`/metrics/${i}`, "1");
  await quorate.put("/metrics/0", "2", { ifModRevision: 1 }).catch(() => undefined);
  await quorate.put("/metrics/0", "2", { fence: { key: "/none", token: 1 } }).catch(() => undefined);
  const leader = await metrics(await cluster.waitForLeader());
  const all = await Promise.all([0, 1, 2].map(metrics));
  // The first puts may go through the session's initial node, before it moves to the leader.
  const sum = (name: string) => all.reduce((total, each) => total + (each.get(name) ?? 0), 0);
  expect(leader.get("quorate_is_leader")).toBe(1);
  expect(leader.get("quorate_keys")).toBe(64);
  expect(sum('quorate_operations_total{operation="put"}')).toBeGreaterThanOrEqual(65);
  expect(sum('quorate_operation_failures_total{code="FENCED"}')).toBe(1);
  expect(sum('quorate_operation_duration_seconds_count{operation="put"}')).toBeGreaterThanOrEqual(3);
  expect(leader.get("quorate_log_write_duration_seconds_count")).toBeGreaterThanOrEqual(64);
  expect([...leader.keys()].filter((name) => name.startsWith("quorate_follower_lag"))).toHaveLength(2);
  expect(
    [...leader.keys()].filter((name) => name.startsWith("quorate_peer_round_trip_seconds_count")),
  ).toHaveLength(2);
  for (const stage of ["queue", "commit", "apply"]) {
    expect(sum(`quorate_operation_stage_duration_seconds_count{stage="${stage}"}`)).toBeGreaterThanOrEqual(3);
  }
  expect(leader.get("process_resident_memory_bytes")).toBeGreaterThan(0);
  expect(all.map((each) => each.get("quorate_has_leader"))).toEqual([1, 1, 1]);
});

it("metrics are also exported under the names that etcd's alerts and dashboards use", async () => {
  await using quorate = await cluster.connect();
  for (let i = 0; i < 64; i += 1) await quorate.put("/etcd", String(i));
  await quorate.put("/etcd", "2", { fence: { key: "/none", token: 1 } }).catch(() => undefined);
  const all = await Promise.all([0, 1, 2].map(metrics));
  expect(all.map((each) => each.get("etcd_server_has_leader"))).toEqual([1, 1, 1]);
  const leader = all[await cluster.waitForLeader()];
  expect(leader?.get("etcd_disk_wal_fsync_duration_seconds_count")).toBeGreaterThan(0);
  expect(leader?.get("etcd_mvcc_db_total_size_in_bytes")).toBeGreaterThan(0);
  // etcd's quota alert divides by this metric, so it must exist.
  expect(leader?.has("etcd_server_quota_backend_bytes")).toBe(false);
  const handled = (code: string): number => {
    const name = `grpc_server_handled_total{grpc_service="quorate.v1",grpc_type="unary",grpc_code="${code}"}`;
    return all.reduce((sum, each) => sum + (each.get(name) ?? 0), 0);
  };
  expect(handled("OK")).toBeGreaterThanOrEqual(64);
  expect(handled("FailedPrecondition")).toBeGreaterThanOrEqual(1);
});

it("Prometheus accepts the metrics format", async ({ skip }) => {
  const response = await fetch(`http://127.0.0.1:${cluster.node(0).httpPort}/metrics`);
  const checked = spawnSync("promtool", ["check", "metrics"], {
    input: await response.text(),
    encoding: "utf8",
  });
  if (checked.error !== undefined) skip("promtool is not installed");
  expect(checked.stdout + checked.stderr).toBe("");
});
