import type { ServiceError } from "@grpc/grpc-js";
import { afterEach, beforeEach, expect, it } from "vitest";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { eventually } from "../eventually.ts";
import { EtcdClient } from "./etcd-client.ts";

/** Control characters that nearly fill a gRPC message. Escaping makes them three to six times as long. */
const name = "\x02".repeat(16_000_000);
const key = Buffer.from(name);

let cluster: LocalCluster;
let client: EtcdClient;

beforeEach(async () => {
  cluster = await LocalCluster.start({
    nodes: 1,
    etcd: true,
    // The log of slow requests names their keys.
    flags: ["--slow-request-ms", "1"],
    env: { NODE_OPTIONS: "--max-old-space-size=96" },
  });
  client = new EtcdClient(cluster.etcdEndpoint(0));
});

afterEach(async () => {
  client.close();
  await cluster[Symbol.asyncDispose]();
});

it.each<[string, string, () => Promise<unknown>]>([
  [
    "a range's end",
    "request is too large",
    () => client.call("range", { key: Buffer.from("\x02"), rangeEnd: key }),
  ],
  [
    "a key in a read-only transaction",
    "request is too large",
    () => client.call("txn", { failure: [{ request: { case: "requestRange", value: { key } } }] }),
  ],
  [
    "a watch's key",
    "request is too large",
    () => {
      const watch = client.watch();
      watch.send({ case: "createRequest", value: { key } });
      return watch.until((responses) => responses.length > 0);
    },
  ],
  ["an election's name", "request is too large", () => client.call("leader", { name: key })],
  ["a user's name", "user name not found", () => client.call("userGet", { name })],
  ["a role's name", "role name not found", () => client.call("roleRevokePermission", { role: name })],
  [
    "a permission's key",
    "request is too large",
    async () => {
      await client.call("roleAdd", { name: "a" });
      await client.call("roleGrantPermission", { name: "a", perm: { key } });
    },
  ],
])("a node with a small heap responds to 16 MB as %s with: %s", async (_, expected, call) => {
  expect(await outcomeOf(call())).toBe(expected);
  await client.call("put", { key: Buffer.from("next") });
});

it("a key that was stored under a higher limit stays readable, and a longer one is rejected", async () => {
  const stored = Buffer.alloc(3_000_000, "k");
  const put = (): Promise<string> => outcomeOf(client.call("put", { key: stored }));
  await cluster.shutDown(0);
  cluster.launch(0, ["--value-bytes-max", "4MiB"]);
  await eventually(async () => (await put()) === "ok", "the higher limit");
  await cluster.shutDown(0);
  cluster.launch(0);
  await eventually(async () => (await put()) === "request is too large", "the default limit");
  const rangeEnd = Buffer.concat([stored, Buffer.of(0)]);
  expect((await client.call("range", { key: stored, rangeEnd })).kvs).toHaveLength(1);
  expect(await outcomeOf(client.call("range", { key: Buffer.alloc(3_100_000) }))).toBe(
    "request is too large",
  );
});

function outcomeOf(call: Promise<unknown>): Promise<string> {
  return call.then(
    () => "ok",
    ({ details }: ServiceError) => details.replace("etcdserver: ", ""),
  );
}
