import { expect, it } from "vitest";
import { eventually } from "../../../test/eventually.ts";
import { scriptedCluster } from "../../test-support/scripted-cluster.ts";
import { steadyClock } from "../../test-support/steady-clock.ts";
import { op } from "../index.ts";

steadyClock();

const { startNode, open } = scriptedCluster();

it("a client that becomes idle acknowledges a large result without waiting for its keepalive", async () => {
  const node = await startNode();
  const client = await open(node, { sessionTtlMs: 3_600_000 });
  const acknowledgements = () => node.requests.filter(({ hello, operations }) => !hello && !operations[0]);
  await client.put("/large", new Uint8Array(1_000_000));
  await client.txn({ then: [op.put("/a", "1"), op.get("/large")] });
  await eventually(() => acknowledgements().length > 0);
  expect(acknowledgements().map(({ lowestPending }) => lowestPending)).toEqual([3n]);
});
