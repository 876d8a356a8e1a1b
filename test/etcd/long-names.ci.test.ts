import type { ServiceError } from "@grpc/grpc-js";
import { afterEach, beforeEach, expect, it } from "vitest";
import { LocalCluster } from "../cluster/local-cluster.js";
import { EtcdClient } from "./etcd-client.js";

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
  ["a range's end", "ok", () => client.call("range", { key: Buffer.from("\x02"), rangeEnd: key })],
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
  const outcome = await call().then(
    () => "ok",
    ({ details }: ServiceError) => details.replace("etcdserver: ", ""),
  );
  expect(outcome).toBe(expected);
  await client.call("put", { key: Buffer.from("next") });
});
