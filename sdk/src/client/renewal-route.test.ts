import { expect, it } from "vitest";
import { eventually, sleep } from "../../../test/eventually.ts";
import { scriptedCluster } from "../../test-support/scripted-cluster.ts";
import { steadyClock } from "../../test-support/steady-clock.ts";

steadyClock();

const { startNode, open } = scriptedCluster();

it("a lock lasts for a whole TTL after the application has renewed its session", async () => {
  const node = await startNode();
  const client = await open(node, { sessionTtlMs: 9_000 });
  const lock = await client.lock("/l");
  // The session's own keepalive is due after three seconds.
  await sleep(2_000);
  const renewedAtMs = performance.now();
  await client.keepLeaseAlive(client.sessionId);
  await node.stop();
  await eventually(() => lock.signal.aborted);
  expect(performance.now() - renewedAtMs).toBeGreaterThan(8_000);
});
