import { expect, it } from "vitest";
import { metricDefinitions } from "./metrics.ts";

it("reports a node that receives heartbeats but no entries", () => {
  const read = (stalled: boolean) =>
    metricDefinitions.replication_stalled.read({ node: { status: { stalled } } });
  expect([read(false), read(true)]).toEqual([0, 1]);
});
