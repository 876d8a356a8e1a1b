import { afterAll, beforeAll, expect, it } from "vitest";
import * as native from "#proto";
import * as etcd from "#proto/etcd";
import type { Quorate } from "#sdk";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { sweepFields } from "./field-sweep.ts";
import { LargeRequests } from "./large-fields.ts";

let cluster: LocalCluster;
let holder: Quorate;
let requests: LargeRequests;

beforeAll(async () => {
  cluster = await LocalCluster.start({
    etcd: true,
    env: { NODE_OPTIONS: "--max-old-space-size=256" },
    defaultTimeouts: true,
  });
  await cluster.waitForMembers();
  holder = await cluster.connect();
  requests = new LargeRequests((await holder.lease(3_600_000)).id);
});

afterAll(() => cluster[Symbol.asyncDispose]());

it.each([
  ["Quorate's API", native, () => cluster.endpoints[0] ?? ""],
  ["etcd's API", etcd, () => cluster.etcdEndpoint(1)],
])(
  "every field of %s is accepted or gets a typed error, at its limit and past it",
  async (_, api, endpoint) => {
    const afterRequest = (): void => cluster.throwIfCrashed();
    const { fields, findings } = await sweepFields({ api, endpoint: endpoint(), requests, afterRequest });
    expect(fields).toBeGreaterThan(40);
    expect(findings).toEqual([]);
  },
);

it("after the oversized requests, a put succeeds and every node restarts", async () => {
  await holder.put("/after", "1");
  await holder.close();
  const nodes = [0, 1, 2];
  await Promise.all(nodes.map((node) => cluster.kill(node)));
  for (const node of nodes) cluster.launch(node);
  await cluster.waitForAgreement();
  await using again = await cluster.connect();
  expect((await again.get("/after"))?.text()).toBe("1");
});
