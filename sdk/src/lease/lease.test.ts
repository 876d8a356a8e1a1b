import { expect, it } from "vitest";
import { eventually } from "../../../test/eventually.ts";
import { scriptedCluster } from "../../test-support/scripted-cluster.ts";
import { steadyClock } from "../../test-support/steady-clock.ts";

steadyClock();

const { startNode, open } = scriptedCluster();
const TTL_MS = 1_000;

it("stops renewing a lease once it has reported that the lease may have expired", async () => {
  const node = await startNode();
  node.onOperation = ({ operation }) => ({ kind: operation.case === "keepAlive" ? "ignore" : "serve" });
  const client = await open(node);
  const lease = await client.lease(TTL_MS);
  await eventually(() => lease.signal.aborted);
  node.onOperation = () => ({ kind: "serve" });

  // Measure elapsed time by counting the keepalives of another lease.
  const other = await client.lease(10 * TTL_MS);
  const renewals = (id: number): number =>
    node.keepAlives.filter(({ leaseIds }) => leaseIds.includes(BigInt(id))).length;
  await eventually(() => renewals(other.id) >= 1);
  const before = renewals(lease.id);
  await eventually(() => renewals(other.id) >= 2);
  expect(renewals(lease.id)).toBe(before);
});
