import { randomBytes } from "node:crypto";
import { create } from "@bufbuild/protobuf";
import { Metadata } from "@grpc/grpc-js";
import { expect, it } from "vitest";
import { Consistency, GetRequestSchema, grpcServiceDefinition, KVService } from "#proto";
import { etcdServiceDefinition, KV, PutRequestSchema } from "#proto/etcd";
import { RawClient } from "../bad-input/raw-client.ts";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { eventually, WAIT_TIMEOUT_MS } from "../eventually.ts";

const patient = { session: false, requestTimeoutMs: WAIT_TIMEOUT_MS };

it("a token that was revoked while a node was down gets nothing newer from it, and opens no session", async () => {
  await using cluster = await LocalCluster.start({ proxied: true, defaultTimeouts: true });
  await using anybody = await cluster.connect(patient);
  const { token } = await anybody.auth.enable("root");
  await using root = await cluster.connect({ ...patient, token });
  const revoked = await root.auth.createToken("root");
  await using reader = await cluster.connectTo(2, { ...patient, token });
  await reader.get("/secret");
  await cluster.shutDown(2);
  await root.auth.deleteToken(revoked.id);
  const { revision } = await root.put("/secret", randomBytes(8));

  const links = [0, 1].flatMap((other) => [cluster.proxy(other, 2), cluster.proxy(2, other)]);
  for (const link of links) link.cut();
  cluster.launch(2);
  await cluster.answer(2);
  const metadata = new Metadata();
  metadata.set("authorization", `Bearer ${revoked.secret}`);
  using raw = new RawClient(cluster.endpoints[2], metadata);
  const get = (minRevision) =>
    raw.unary(
      grpcServiceDefinition(KVService).get,
      create(GetRequestSchema, { path: "/secret", consistency: Consistency.SERIALIZABLE, minRevision }),
    );
  expect((await get(0n)).entry).toBeUndefined();

  let isRevoked = false;
  const outcomes = [];
  const trying = (async () => {
    while (!isRevoked) {
      const session = raw.session();
      session.send({ hello: {} });
      const ends = await Promise.all([get(BigInt(revision)).catch((error) => error), session.ended]);
      outcomes.push(...ends.map((end) => end?.code ?? "served"));
      isRevoked = ends[0].code === "UNAUTHENTICATED";
    }
  })();
  for (const link of links) link.open();
  await Promise.race([
    trying,
    eventually(() => outcomes.includes("served") || isRevoked, "the node to catch up"),
  ]);
  isRevoked = true;
  expect(outcomes).not.toContain("served");
  expect((await cluster.answer(0)).leaseCount).toBe(0);
});

it("a call of etcd's API waits for an election, at both of its ports", async () => {
  await using cluster = await LocalCluster.start({ etcd: true, flags: ["--election-timeout-ms", "4000"] });
  const leader = await cluster.waitForLeader();
  const [first, second] = [0, 1, 2].filter((index) => index !== leader);
  cluster.signal(second, "SIGSTOP");
  await cluster.kill(leader);
  await eventually(async () => (await cluster.answer(first)).unreadyReason, "the node to miss its leader");
  using raw = new RawClient(cluster.etcdEndpoint(first));
  const puts = Promise.all([
    raw.unary(etcdServiceDefinition(KV).put, create(PutRequestSchema, { key: Buffer.from("/a") })),
    fetch(`http://${cluster.etcdEndpoint(first)}/v3/kv/put`, { method: "POST", body: '{"key":"L2I="}' }),
  ]);
  // This round trip gives both calls time to arrive.
  await cluster.answer(first);
  cluster.signal(second, "SIGCONT");
  expect(await puts).toMatchObject([{ header: {} }, { status: 200 }]);
});
