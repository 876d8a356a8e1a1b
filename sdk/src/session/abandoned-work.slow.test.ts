import { expect, it } from "vitest";
import { eventually } from "../../../test/eventually.ts";
import { scriptedCluster } from "../../test-support/scripted-cluster.ts";
import { steadyClock } from "../../test-support/steady-clock.ts";
import type { Quorate } from "../client/quorate.ts";

steadyClock();

const { startNode, open } = scriptedCluster();

it.each<[string, (client: Quorate) => Promise<unknown>]>([
  ["a lock", (client) => client.lock("/a", { timeoutMs: 20 })],
  ["an aborted lock", (client) => client.lock("/a", { signal: AbortSignal.timeout(20) })],
  ["a tryLock", (client) => client.tryLock("/a")],
  ["a campaign", (client) => client.campaign("/a", "me", { timeoutMs: 20 })],
  ["a permit", (client) => client.semaphore("/a", 2, { timeoutMs: 20 })],
])("%s that failed while the client was disconnected is never sent", async (_, acquire) => {
  const node = await startNode();
  const client = await open(node, { sessionTtlMs: 60_000, requestTimeoutMs: 20 });
  node.stop();
  await eventually(() => client.state === "suspended");
  await expect(acquire(client)).rejects.toMatchObject({ outcome: "did-not-happen" });
  await node.start();
  await client.put("/later", "1", { timeoutMs: 60_000 });
  expect(node.operations.map(({ operation }) => operation.case)).toEqual(["put"]);
});
