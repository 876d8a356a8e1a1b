import { expect, it } from "vitest";
import { etcdMetricDefinitions } from "./etcd-metrics.ts";
import type { Measured } from "./metrics.ts";

/** The reported counts of handled requests, by status. */
function handled(operations: Partial<Measured["operations"]>): Record<string, unknown> {
  const samples = etcdMetricDefinitions.grpc_server_handled_total?.read({
    operations,
  } as unknown as Measured);
  if (!Array.isArray(samples)) throw new Error("there are no samples");
  return Object.fromEntries(samples.map(([{ grpc_code }, count]) => [grpc_code, count]));
}

it("the etcd metrics count a request as handled only after it completes", () => {
  const counts = new Map([["put", 3]]);
  expect(handled({ counts, succeeded: 0, failures: new Map() })).toEqual({ OK: 0 });
  const failures = new Map([["NO_QUORUM", 1] as const, ["UNAVAILABLE", 1] as const]);
  expect(handled({ counts, succeeded: 1, failures })).toEqual({ OK: 1, Unavailable: 2 });
});
