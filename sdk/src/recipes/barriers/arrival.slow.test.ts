import { expect, it } from "vitest";
import { eventually } from "../../../../test/eventually.ts";
import { scriptedCluster } from "../../../test-support/scripted-cluster.ts";
import { steadyClock } from "../../../test-support/steady-clock.ts";

steadyClock();

const { startNode, open } = scriptedCluster();

it("a party that gives up and retries never has two entries at the barrier", async () => {
  const node = await startNode();
  const client = await open(node);
  const [first, second] = [new AbortController(), new AbortController()];
  let retry: Promise<unknown> | undefined;
  const entryCounts: number[] = [];
  const failed = client.barrier("/b", 2, { signal: first.signal }).catch(() => {
    retry = client.barrier("/b", 2, { signal: second.signal }).catch(() => undefined);
  });
  node.onOperation = ({ operation }) => {
    if (operation.case === "txn" || operation.case === "delete") {
      // Abort the first call while its put is in flight.
      first.abort();
      entryCounts.push(node.store.entries.size);
    }
    return { kind: "serve" };
  };
  await failed;
  await eventually(() => entryCounts.length === 3);
  // The entry counts before the first put, before its delete, and before the second put.
  expect(entryCounts).toEqual([0, 1, 0]);
  second.abort();
  await retry;
  await eventually(() => node.store.entries.size === 0);
});
