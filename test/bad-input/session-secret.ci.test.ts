import { createHash } from "node:crypto";
import { create } from "@bufbuild/protobuf";
import { Metadata } from "@grpc/grpc-js";
import { afterAll, beforeAll, expect, it } from "vitest";
import {
  grpcServiceDefinition,
  KeepAliveRequestSchema,
  KVService,
  LeaseService,
  OutcomeRequestSchema,
  PutRequestSchema,
  SessionService,
  Verdict,
} from "#proto";
import type { LocalCluster } from "../cluster/local-cluster.ts";
import { RawClient } from "./raw-client.ts";
import { startQuietCluster } from "./unchanged.ts";

const SECRET = "0123456789abcdef0123456789abcdef";
const refused = { code: "PERMISSION_DENIED", message: expect.stringContaining("requires its secret") };
const kv = grpcServiceDefinition(KVService);
const { keepAlive } = grpcServiceDefinition(LeaseService);
const { outcome } = grpcServiceDefinition(SessionService);

let cluster: LocalCluster;

beforeAll(async () => {
  cluster = await startQuietCluster();
});

afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
});

function showing(secret: string): RawClient {
  const metadata = new Metadata();
  if (secret !== "") metadata.set("quorate-session-secret", secret);
  return new RawClient(cluster.endpoints[1] ?? "", metadata);
}

it("a session ID without its secret cannot be used to resume, renew, write or query outcomes", async () => {
  using owner = showing(SECRET);
  using another = showing("f".repeat(32));
  using nobody = showing("");
  const stream = owner.session();
  const sessionId = await stream.greet();
  const exactlyOnce = { sessionId, sequence: 5n, lowestPending: 1n };
  const put = create(PutRequestSchema, { path: "/secret", exactlyOnce });
  const renewal = create(KeepAliveRequestSchema, { leaseIds: [sessionId] });
  const question = create(OutcomeRequestSchema, { sessionId, sequence: 5n });

  for (const stranger of [another, nobody]) {
    await expect(stranger.session().greet(sessionId)).rejects.toMatchObject(refused);
    await expect(stranger.unary(keepAlive, renewal)).rejects.toMatchObject(refused);
    await expect(stranger.unary(outcome, question)).rejects.toMatchObject(refused);
    await expect(stranger.unary(kv.put, put)).rejects.toMatchObject(refused);
    // The next session's ID is easy to guess, but cannot be used before that session opens.
    const next = { ...exactlyOnce, sessionId: sessionId + 1n };
    const early = stranger.unary(kv.put, create(PutRequestSchema, { path: "/early", exactlyOnce: next }));
    await expect(early).rejects.toMatchObject({ code: "SESSION_EXPIRED" });
  }

  const elsewhere = owner.session();
  expect(await elsewhere.greet(sessionId)).toBe(sessionId);
  expect((await owner.unary(keepAlive, renewal)).ttlsMs[0]).toBeGreaterThan(0n);
  await owner.unary(kv.put, put);
  expect((await owner.unary(outcome, question)).verdict).toBe(Verdict.APPLIED);
  stream.close();
  elsewhere.close();
});

it("a keepalive that includes another client's lease still renews the caller's own leases", async () => {
  using owner = showing(SECRET);
  using another = showing("f".repeat(32));
  const [first, second] = [owner.session(), another.session()];
  const leaseIds = [await first.greet(), await second.greet()];
  const { ttlsMs } = await another.unary(keepAlive, create(KeepAliveRequestSchema, { leaseIds }));
  expect(ttlsMs).toEqual([0n, expect.any(BigInt)]);
  expect(ttlsMs[1]).toBeGreaterThan(0n);
  first.close();
  second.close();
});

it("a saved mutation ID lets another client query the outcome, and nothing else", async () => {
  using owner = showing(SECRET);
  const stream = owner.session();
  const sessionId = await stream.greet();
  const proof = createHash("sha256").update(SECRET).digest("hex");
  const mutation = { sessionId: Number(sessionId), sequence: 1 };
  await using quorate = await cluster.connect();
  await expect(quorate.outcome(mutation)).rejects.toMatchObject(refused);
  expect((await quorate.outcome({ ...mutation, proof })).kind).toBe("not-applied");
  using thief = showing(proof);
  await expect(thief.session().greet(sessionId)).rejects.toMatchObject(refused);
  stream.close();
});
