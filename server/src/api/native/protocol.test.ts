import { once } from "node:events";
import { type ClientHttp2Session, connect, type IncomingHttpHeaders } from "node:http2";
import { Writable } from "node:stream";
import { create } from "@bufbuild/protobuf";
import {
  Server as GrpcServer,
  type handleUnaryCall,
  Metadata,
  type Server,
  ServerCredentials,
  type sendUnaryData,
  status,
  type UntypedServiceImplementation,
} from "@grpc/grpc-js";
import { expect, it, vi } from "vitest";
import {
  AuthService,
  GetRequestSchema,
  GetResponseSchema,
  grpcServiceDefinition,
  KVService,
  LeaseService,
  WatchService,
} from "#proto";
import { eventually } from "../../../../test/eventually.ts";
import { bounds } from "../../bounds.ts";
import { HeldHistory } from "../../node/maintenance/held-history.ts";
import { type Caller, type Callers, type IdentifyingNode, nobody } from "../../operations/auth/callers.ts";
import type { Credentials } from "../../operations/auth/credentials.ts";
import { Guard } from "../../operations/auth/guard.ts";
import { RequestError } from "../../operations/errors.ts";
import { Limiters } from "../../operations/limits/limiters.ts";
import { partialNode } from "../../operations/node.test-support.ts";
import { Audit, type AuditRecord } from "../../operations/observers/audit.ts";
import { Operations } from "../../operations/operations.ts";
import { put, TestMachine } from "../../state-machine/machine.test-support.ts";
import { clientOf, guardedServer } from "../grpc/guarded-server.ts";
import { quorateProtocol } from "./protocol.ts";
import { unary } from "./unary.ts";

const freshness = { isCaughtUp: true };
const checkAddress = () => undefined;
const node = { machine: { auth: {} }, freshness } as unknown as IdentifyingNode;

/** The handlers that a guarded server registers for these calls. */
function guarded(
  callers: Callers,
  methods: Parameters<Server["addService"]>[0],
  implementation: UntypedServiceImplementation,
  audit?: Audit,
): UntypedServiceImplementation {
  let handlers: UntypedServiceImplementation = {};
  const server = {
    addService: (_: unknown, given: UntypedServiceImplementation) => {
      handlers = given;
    },
  } as unknown as Server;
  guardedServer(server, new Guard({ ...callers, checkAddress }, node, audit), quorateProtocol).addService(
    methods,
    implementation,
  );
  return handlers;
}

it("does not start a stream whose client disconnects during authentication", () => {
  const known: ((caller: Caller) => void)[] = [];
  const callers = {
    identify: (_: unknown, done: (caller: Caller) => void) => {
      known.push(done);
    },
  } as unknown as Callers;
  const begun: unknown[] = [];
  const { watch } = grpcServiceDefinition(WatchService);
  const handlers = guarded(callers, { watch }, { watch: (call: unknown) => void begun.push(call) });
  const calls = [false, true].map((cancelled) => ({
    metadata: new Metadata(),
    cancelled,
    getPeer: () => "",
    push: () => true,
  }));
  const begin = handlers.watch as (call: unknown) => void;
  for (const call of calls) begin(call);
  for (const done of known) done({ user: "anna", tokenHash: undefined });
  expect(begun).toEqual([calls[0]]);
});

it("a call with credentials that was rejected as anonymous gets a retryable error", async () => {
  const refusal = {
    code: status.PERMISSION_DENIED,
    details: "this call requires credentials",
  };
  const identity = {
    identify: (_: unknown, done: (caller: Caller) => void) => done(nobody),
    problemOfAnonymous: ({ token }: Credentials) =>
      token !== undefined ? new RequestError("UNAVAILABLE", "make it again") : undefined,
  } as unknown as Callers;
  const { keepAlive } = grpcServiceDefinition(LeaseService);
  const handlers = guarded(
    identity,
    { keepAlive },
    { keepAlive: (_: unknown, callback: sendUnaryData<unknown>) => callback(refusal) },
  );
  const told: unknown[] = [];
  for (const credentials of [{}, { authorization: "Bearer quorate_1" }]) {
    const metadata = Metadata.fromHttp2Headers(credentials);
    const call = { metadata, cancelled: false, getPeer: () => "", call: { stream: new Writable() } };
    (handlers.keepAlive as Handler)(call, (error) => told.push(error));
  }
  expect(told).toMatchObject([refusal, { code: status.UNAVAILABLE }]);
});

type Handler = (call: unknown, callback: sendUnaryData<unknown>) => void;

it("audits a call's source address even if the client has disconnected", () => {
  const records: AuditRecord[] = [];
  const audit = new Audit({ append: (record) => void records.push(record) }, () => "n1");
  const { login } = grpcServiceDefinition(AuthService);
  let peer = "10.0.0.1:5000";
  const leaving: Handler = (_, callback) => {
    peer = "unknown";
    callback(null, {});
  };
  const handlers = guarded({} as Callers, { login }, { login: leaving }, audit);
  const call = { metadata: new Metadata(), request: { user: "anna" }, getPeer: () => peer };
  (handlers.login as Handler)(call, () => undefined);
  expect(records).toMatchObject([{ call: login.path, subjects: ["anna"], address: "10.0.0.1:5000" }]);
});

it("passes the client address to login, which counts failed attempts by address", () => {
  const { login } = grpcServiceDefinition(AuthService);
  const addresses: string[] = [];
  const recordAddress: Handler = (call) =>
    void addresses.push(clientOf(call as Parameters<typeof clientOf>[0]).address);
  const handlers = guarded({} as Callers, { login }, { login: recordAddress });
  const call = { metadata: new Metadata(), request: { user: "anna" }, getPeer: () => "10.0.0.1:5000" };
  (handlers.login as Handler)(call, () => undefined);
  expect(addresses).toEqual(["10.0.0.1:5000"]);
});

const RESPONSE_BYTES = 300_000;

/** A node that returns large responses, and accepts any claimed user name. */
async function answeringNode() {
  const node = new TestMachine();
  const limiters = new Limiters({ userRequestsPerSecondMax: 0, userRequestsInFlightMax: 0 }, node);
  const identify = ({ token = "" }: Credentials, done: (caller: Caller) => void): void =>
    done({ user: token, tokenHash: undefined });
  const server = new GrpcServer();
  const { get, list, put: change } = grpcServiceDefinition(KVService);
  const entry = { path: "/a", value: new Uint8Array(RESPONSE_BYTES) };
  const answer: handleUnaryCall<unknown, unknown> = (_call, callback) =>
    callback(null, create(GetResponseSchema, { entry }));
  node.run({ ...put("/a"), value: entry.value });
  const operations = new Operations(
    partialNode({
      machine: node.machine,
      submit: (command, done) => done(node.command(command)),
      read: (fresh) => fresh(),
      readAt: (_revision, _patienceMs, fresh) => fresh(),
      afterApply: (read) => read(),
      renewLeases: () => undefined,
      heldHistory: new HeldHistory(),
      onStop: () => () => undefined,
    }),
  );
  guardedServer(
    server,
    new Guard({ identify, limiters, checkAddress }, { machine: node.machine, freshness }),
    quorateProtocol,
  ).addService(
    { get, list, put: { ...change, responseSerialize: get.responseSerialize } },
    { get: unary(operations, "get"), list: unary(operations, "list"), put: answer },
  );
  const port = await new Promise<number>((resolve, reject) => {
    server.bindAsync("127.0.0.1:0", ServerCredentials.createInsecure(), (error, bound) =>
      error === null ? resolve(bound) : reject(error),
    );
  });
  return { limiters, url: `http://127.0.0.1:${port}`, stop: () => server.forceShutdown() };
}

/**
 * Starts a call. The initial headers carry any rejection, and `taken` resolves once the whole response is
 * read.
 */
async function begin(client: ClientHttp2Session, user: string, name: string, path = "/a") {
  const headers = { ":method": "POST", ":path": `/quorate.v1.KVService/${name}` };
  const stream = client.request({
    ...headers,
    authorization: `Bearer ${user}`,
    "content-type": "application/grpc",
    te: "trailers",
  });
  const taken = once(stream, "end");
  const request = grpcServiceDefinition(KVService).get.requestSerialize(create(GetRequestSchema, { path }));
  stream.resume().end(Buffer.concat([Buffer.of(0, 0, 0, 0, request.length), request]));
  const [first] = (await once(stream, "response")) as [IncomingHttpHeaders];
  return { refusal: first["quorate-error"], taken };
}

it("unread responses are limited per user, and other users are still served", async () => {
  vi.spyOn(bounds, "unreadBytesMax", "get").mockReturnValue(5 * RESPONSE_BYTES);
  vi.spyOn(bounds, "largeResponsesBytesMax", "get").mockReturnValue(2 * RESPONSE_BYTES);
  const { limiters, url, stop } = await answeringNode();
  const idler = connect(url, { settings: { initialWindowSize: 0 } });
  const reader = connect(url);
  try {
    const held = [];
    // The second write cannot wait, and borrows the memory of unpaged responses.
    for (const name of ["Get", "Put", "Put"]) held.push(await begin(idler, "idler", name));
    expect(held.map(({ refusal }) => refusal)).toEqual([undefined, undefined, undefined]);
    const waiting = begin(idler, "idler", "Get");
    // The write has already been executed at this point.
    expect((await begin(idler, "idler", "Put")).refusal).toBe("OUTCOME_UNKNOWN");
    expect(limiters.rejected.get("answers")).toBe(1);
    for (let i = 0; i < 10; i += 1) {
      const { refusal, taken } = await begin(reader, "reader", "Get");
      expect(refusal).toBeUndefined();
      await taken;
    }

    // Reading a response frees its memory, and so does disconnecting.
    idler.settings({ initialWindowSize: 2 * RESPONSE_BYTES });
    await Promise.all([...held, await waiting].map(({ taken }) => taken));
    expect(limiters.of("idler", "").isIdle(Number.POSITIVE_INFINITY)).toBe(true);
    idler.settings({ initialWindowSize: 0 });
    await begin(idler, "idler", "Get");
    expect(limiters.of("idler", "").isIdle(Number.POSITIVE_INFINITY)).toBe(false);
    idler.destroy();
    await eventually(() => limiters.of("idler", "").isIdle(Number.POSITIVE_INFINITY));
  } finally {
    idler.destroy();
    reader.destroy();
    stop();
  }
});

it("a client that keeps reading receives all its concurrent responses, whatever their total size", async () => {
  vi.spyOn(bounds, "unreadBytesMax", "get").mockReturnValue(5 * RESPONSE_BYTES);
  const { url, stop } = await answeringNode();
  const reader = connect(url);
  try {
    const calls = await Promise.all(
      Array.from({ length: 50 }, (_, i) =>
        i % 2 === 0 ? begin(reader, "reader", "Get") : begin(reader, "reader", "List", "/"),
      ),
    );
    expect(calls.filter(({ refusal }) => refusal !== undefined)).toEqual([]);
    await Promise.all(calls.map(({ taken }) => taken));
  } finally {
    reader.destroy();
    stop();
  }
});
