import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { create } from "@bufbuild/protobuf";
import { Client, credentials, Metadata } from "@grpc/grpc-js";
import { afterAll, beforeAll, expect, it } from "vitest";
import {
  type ExchangeRequest,
  ExchangeRequestSchema,
  type ExchangeResponse,
  grpcServiceDefinition,
  PeerService,
} from "#proto";
import type { LocalCluster } from "../cluster/local-cluster.ts";
import { ServerRun, withFlags } from "../cluster/server-run.ts";
import { eventually } from "../eventually.ts";
import { changesNothing, expectHealthy, startQuietCluster } from "./unchanged.ts";

let cluster: LocalCluster;

beforeAll(async () => {
  cluster = await startQuietCluster();
});

afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
});

function logOf(name: string): string {
  return readFileSync(join(cluster.dir, `${name}.log`), "utf8");
}

it("rejects a node of another cluster without disruption, and that node logs the reason", async () => {
  const leader = await cluster.waitForLeader();
  const term = (await cluster.answer(leader)).term;
  // Configure it as the third node of a cluster with the same addresses but a different token.
  const flags = withFlags(cluster.flags(2), {
    "data-dir": join(cluster.dir, "stranger"),
    "cluster-token": "another",
    "client-listen": "127.0.0.1:0",
    "peer-listen": "127.0.0.1:0",
    "http-listen": "127.0.0.1:0",
  });
  await changesNothing(cluster, async () => {
    await using stranger = new ServerRun(flags);
    await stranger.says(/check --cluster-token/);
    await eventually(() => /rejected a call on the peer port/.test(logOf("n1")), "the refusal in a log");
  });
  expect((await cluster.answer(leader)).term).toBe(term);
  await expectHealthy(cluster);
});

it("rejects a peer call with mismatched IDs, and names the wrong one", async () => {
  const status = await cluster.answer(0);
  const other = await cluster.answer(1);
  const { incarnation, starts, nonces } = JSON.parse(
    readFileSync(join(cluster.node(1).dataDir, "identity.json"), "utf8"),
  );
  const right = {
    "quorate-incarnation": String(incarnation),
    "quorate-protocol": "1",
    "quorate-checks-level": "1",
    "quorate-life": `${starts}-${nonces[0]}`,
    "quorate-cluster-id": idOf(status.clusterId),
    "quorate-from": idOf(other.memberId),
    "quorate-to": idOf(status.memberId),
  };
  const wrong: readonly (readonly [Record<string, string>, RegExp])[] = [
    [{}, /protocol/],
    [{ ...right, "quorate-protocol": "2" }, /protocol 1/],
    [{ ...right, "quorate-checks-level": "" }, /too old.*stop all nodes/],
    [{ ...right, "quorate-life": "" }, /invalid start lineage/],
    [{ ...right, "quorate-cluster-id": "1" }, /cluster-token/],
    [{ ...right, "quorate-to": idOf(other.memberId) }, /addresses/],
    [{ ...right, "quorate-incarnation": "" }, /does not belong/],
    [{ ...right, "quorate-incarnation": "0f" }, /lost its data directory/],
    [{ ...right, "quorate-from": idOf(status.memberId) }, /does not belong/],
    [{ ...right, "quorate-from": "nonsense" }, /does not belong/],
  ];
  await changesNothing(cluster, async () => {
    for (const [ids, says] of wrong) expect(await exchange(ids)).toMatch(says);
    // The same call with correct IDs is accepted, which shows that the IDs caused the rejection. Its empty
    // message is ignored.
    expect(await exchange(right)).toBe("accepted");
    // A call from an unknown member is accepted too: it may have been added by an entry that this node lacks.
    expect(await exchange({ ...right, "quorate-from": "12345" })).toBe("accepted");
  });
  await expectHealthy(cluster);
});

function idOf(hex: string | undefined): string {
  return String(Number.parseInt(hex ?? "", 16));
}

/** Sends an empty peer RPC to the first node. Returns the rejection reason, or "accepted". */
async function exchange(ids: Readonly<Record<string, string>>): Promise<string> {
  const method = grpcServiceDefinition(PeerService).exchange;
  const client = new Client(`127.0.0.1:${cluster.node(0).peerPort}`, credentials.createInsecure());
  const metadata = new Metadata();
  for (const [name, value] of Object.entries(ids)) metadata.set(name, value);
  try {
    const call = client.makeClientStreamRequest<ExchangeRequest, ExchangeResponse>(
      method.path,
      method.requestSerialize,
      method.responseDeserialize,
      metadata,
      () => undefined,
    );
    call.on("error", () => undefined);
    const refused = once(call, "status").then(([end]: { details: string }[]) => end?.details ?? "");
    const accepted = once(call, "metadata").then(() => "accepted");
    call.write(create(ExchangeRequestSchema, { messages: [{}] }));
    return await Promise.race([refused, accepted]);
  } finally {
    client.close();
  }
}
