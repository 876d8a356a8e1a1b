import { expect, it } from "vitest";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { timeAfterAllChanges } from "../cluster/time-after-changes.ts";
import { eventually } from "../eventually.ts";
import { cli } from "./cli-run.ts";

const iso = (timeMs: number) => new Date(timeMs).toISOString();

it("entries, events, history, who and config versions have the same times after a restart", async () => {
  await using cluster = await LocalCluster.start({ nodes: 1 });
  await using client = await cluster.connect({ sessionTtlMs: 120_000, requestTimeoutMs: 60_000 });
  const json = async (...args: string[]) =>
    JSON.parse((await cli([...args, "-o", "json"], { endpoints: cluster.endpoints })).stdout);
  const beganMs = Date.now();
  await client.put("/key", "old");
  const since = await timeAfterAllChanges(client);
  const { revision } = await client.put("/key", "new");
  const { timeMs } = await client.get("/key");
  expect(timeMs).toBeGreaterThanOrEqual(beganMs);
  await client.delete("/key");
  await cli(["config", "set", "/config", "limits", "{}"], { endpoints: cluster.endpoints });

  const first = await client.lock("/lock");
  const second = client.lock("/lock");
  await eventually(async () => (await client.who("/lock")).waiters.length === 1);
  await timeAfterAllChanges(client);
  await first.release();
  const queuedMs = (await client.get((await second).path)).timeMs;

  await cluster.shutDown(0);
  cluster.launch(0);
  await cluster.waitForLeader();

  await using events = client.watch("/", { recursive: true, fromRevision: revision });
  const timesMs = new Map();
  for await (const event of events) {
    timesMs.set(`${event.kind} ${event.path}`, event.timeMs);
    if (event.kind === "delete" && event.path === first.path) break;
  }
  expect(timesMs.get("put /key")).toBe(timeMs);
  expect((await json("history", "/key", "--since", since)).versions).toMatchObject([
    { value: "new", time: iso(timeMs) },
    { kind: "delete", time: iso(timesMs.get("delete /key")) },
  ]);
  expect((await json("who", "/lock")).contenders).toMatchObject([
    { queuedAt: iso(queuedMs), acquiredAt: iso(timesMs.get(`delete ${first.path}`)) },
  ]);
  const { versions } = await json("config", "versions", "/config");
  expect(versions[0].time).toBe(iso(timesMs.get("put /config/limits")));
});
