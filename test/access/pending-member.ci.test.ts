import { readFileSync } from "node:fs";
import { promisify } from "node:util";
import { create } from "@bufbuild/protobuf";
import { Client, credentials } from "@grpc/grpc-js";
import { expect, it } from "vitest";
import { ClusterService, grpcServiceDefinition, JoinRequestSchema } from "#proto";
import { InitCluster } from "../cluster/init-cluster.ts";
import { eventually } from "../eventually.ts";

it("a stranger can neither read nor claim a member whose node has not started yet", async () => {
  await using cluster = await InitCluster.serving();
  const peerAddress = cluster.address("n2", "peer");
  for (const args of [
    ["init", `n2=${peerAddress}`, "--add", "--dir", cluster.dir],
    ["member", "add", "n2", peerAddress],
  ]) {
    const { code, stderr } = await cluster.admin(...args);
    expect(code, stderr).toBe(0);
  }
  const join = async (port, ca, followsReferral) => {
    const { path, requestSerialize, responseDeserialize } = grpcServiceDefinition(ClusterService).join;
    const security = credentials.createSsl(readFileSync(cluster.path("n1", ca)));
    const client = new Client(cluster.address("n1", port), security, {
      "grpc.ssl_target_name_override": "n1",
    });
    const request = create(JoinRequestSchema, { name: "n2", incarnation: "ab", level: 99, followsReferral });
    const call = promisify(client.makeUnaryRequest.bind(client));
    return await call(path, requestSerialize, responseDeserialize, request).finally(() => client.close());
  };
  await expect(join("client", "client-ca.pem", false)).rejects.toThrow("peer certificate");
  const { referral, member } = await join("client", "client-ca.pem", true);
  expect([referral, member]).toEqual([cluster.address("n1", "peer"), undefined]);
  await expect(join("peer", "peer-ca.pem", true)).rejects.toThrow("UNAVAILABLE");

  cluster.start("n2");
  await using root = await cluster.connect();
  await eventually(
    async () => (await root.members()).some(({ name, format }) => name === "n2" && format > 0),
    "the real node to join",
  );
});
