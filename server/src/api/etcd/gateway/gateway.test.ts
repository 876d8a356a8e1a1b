import { once } from "node:events";
import { type Server, ServerResponse } from "node:http";
import { type AddressInfo, connect, type Socket } from "node:net";
import { create } from "@bufbuild/protobuf";
import { afterEach, expect, it, vi } from "vitest";
import { Auth, KV, Watch, type WatchRequest } from "#proto/etcd";
import { eventuallyPasses } from "../../../../../test/eventually.ts";
import { bounds } from "../../../bounds.ts";
import { Guard } from "../../../operations/auth/guard.ts";
import type { Call } from "../../../operations/calls.ts";
import { unlimited } from "../../../operations/limits/limiters.ts";
import { Audit, type AuditRecord } from "../../../operations/observers/audit.ts";
import { ReadPace } from "../../../operations/reads/read-pace.ts";
import { endWithinMemory } from "../../../operations/reads/within-memory.ts";
import { etcdError } from "../errors.ts";
import { Headers } from "../header.ts";
import { LeaderLoss } from "../leader-loss.ts";
import { type StreamMethod, streaming, type UnaryMethod, unary } from "../method.ts";
import { Serving } from "../serving.ts";
import { toWatchResponse } from "../watch/watch-responses.ts";
import { createGateway } from "./gateway.ts";
import { Reports } from "./reports.ts";

const node = { machine: {}, status: { id: 1, term: 1 } } as never;
const open: Call = { method: "test", policy: "open", changes: false, isLimited: false };

let server: Server | undefined;
let socket: Socket | undefined;
/** The server's end of the connection. */
let served: Socket | undefined;

afterEach(() => {
  socket?.destroy();
  server?.closeAllConnections();
  server?.close();
});

/** Connects to a gateway that serves `method`. */
async function gatewayWith(method: UnaryMethod | StreamMethod, audit?: Audit): Promise<Socket> {
  const serving = new Serving(
    { leader: 1 },
    { hasBegun: true } as never,
    new ReadPace(),
    new LeaderLoss({ leader: 1 }, 1_000),
  );
  const guard = new Guard({ limiters: { of: () => unlimited } } as never, {} as never, audit as never);
  server = createGateway([method], serving, guard, new Reports({} as never, { members: [] }, guard.callers), {
    requestLimits: bounds,
  });
  server.once("connection", (connection) => {
    served = connection;
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  socket = connect((server.address() as AddressInfo).port, "127.0.0.1").setEncoding("latin1");
  await once(socket, "connect");
  return socket;
}

/** Reads until the end of the received data matches `wanted`, and returns all of it. */
async function until(from: Socket, wanted: RegExp): Promise<string> {
  const pieces: string[] = [];
  for await (const piece of from.iterator({ destroyOnReturn: false }) as AsyncIterable<string>) {
    pieces.push(piece);
    if (wanted.test(piece)) return pieces.join("");
  }
  throw new Error(`the connection ended after: ${pieces.join("").slice(-200)}`);
}

const chunk = (text: string): string => `${text.length.toString(16)}\r\n${text}\r\n`;

it("the gateway ends a stream only once when more data follows a malformed request", async () => {
  const requests: WatchRequest[] = [];
  const to = await gatewayWith(
    streaming(Watch.method.watch, open, ({ write }) => ({
      request: (request) => {
        requests.push(request);
        // A response large enough to be still unread when the next requests arrive.
        const cancelReason = "x".repeat(16 * 1024 * 1024);
        write(
          toWatchResponse(0n, new Headers(node, { revision: 1 }, 1).at(1), { cancelReason }),
          () => undefined,
        );
      },
      finished: () => undefined,
      closed: () => undefined,
    })),
  );
  to.write("POST /v3/watch HTTP/1.1\r\nhost: a\r\ntransfer-encoding: chunked\r\n\r\n");
  to.write(chunk('{"create_request":{}}'));
  await eventuallyPasses(() => expect(requests.length).toBe(1));
  to.write(chunk("{no}") + chunk("{no}") + chunk('{"create_request":{}}'));
  expect((await until(to, /\r\n0\r\n\r\n$/)).slice(-400)).toContain('"grpc_code":3');
  expect(requests.length).toBe(1);
});

it("the gateway's timeout applies to the request body, but not to the call", async () => {
  let timeoutMs: number | undefined;
  const to = await gatewayWith(
    unary(KV.method.compact, open, async () => {
      timeoutMs = served?.timeout;
      return { $typeName: "etcdserverpb.CompactionResponse" } as const;
    }),
  );
  to.write("POST /v3/kv/compaction HTTP/1.1\r\nhost: a\r\ncontent-length: 2\r\n\r\n{");
  await eventuallyPasses(() => expect(served?.timeout).toBeGreaterThan(0));
  to.write("}");
  await until(to, /\{\}$/);
  expect(timeoutMs).toBe(0);
});

it("the gateway responds with an error to an oversized request", async () => {
  const to = await gatewayWith(unary(KV.method.put, open, () => Promise.reject(new Error("was served"))));
  const body = "x".repeat(8 * 1024 * 1024);
  to.write(`POST /v3/kv/put HTTP/1.1\r\nhost: a\r\ncontent-length: ${body.length}\r\n\r\n${body}`);
  expect(await until(to, /\}$/)).toContain("etcdserver: request is too large");
  // The connection can be used again.
  to.write("POST /v3/kv/put HTTP/1.1\r\nhost: a\r\ncontent-length: 1\r\n\r\n[");
  expect(await until(to, /\}$/)).toMatch(/^HTTP\/1.1 400/);
});

it("the gateway audits user and role changes with their outcomes", async () => {
  const records: AuditRecord[] = [];
  const audit = new Audit({ append: (record) => void records.push(record) }, () => "n1");
  const to = await gatewayWith(
    unary(Auth.method.roleAdd, { ...open, changes: true }, async ({ name }) => {
      if (name === "root") throw etcdError("permissionDenied");
      return { $typeName: "etcdserverpb.AuthRoleAddResponse" } as const;
    }),
    audit,
  );
  for (const name of ["app", "root"]) {
    const body = JSON.stringify({ name });
    to.write(`POST /v3/auth/role/add HTTP/1.1\r\nhost: a\r\ncontent-length: ${body.length}\r\n\r\n${body}`);
    await until(to, /\}$/);
  }
  expect(records.map(({ subjects, outcome }) => [...subjects, outcome])).toEqual([
    ["app", "ok"],
    ["root", "PERMISSION_DENIED"],
  ]);
});

const RANGE = "POST /v3/kv/range HTTP/1.1\r\nHost: x\r\nContent-Length: 2\r\n\r\n{}";

it("a response is sent as bytes, so that a slow client holds only one copy of it", async () => {
  const end = vi.spyOn(ServerResponse.prototype, "end");
  const to = await gatewayWith(unary(KV.method.range, open, async () => create(KV.method.range.output)));
  to.write(RANGE);
  await until(to, /200 OK/);
  expect(end).toHaveBeenCalledWith(expect.any(Buffer));
});

it("pipelined requests run concurrently, and are answered in order", async () => {
  const clients = [];
  const to = await gatewayWith(
    unary(KV.method.range, open, async (_request, client) => {
      if (clients.push(client) === 1) await eventuallyPasses(() => expect(clients).toHaveLength(21));
      return create(KV.method.range.output);
    }),
  );
  to.write(`${RANGE}GET /missing HTTP/1.1\r\nHost: x\r\n\r\n`.repeat(20));
  to.write(RANGE.replace("Host", "Connection: close\r\nHost"));
  const statuses = (await to.toArray()).join("").match(/(?<=HTTP\/1.1 )\d+/g);
  expect(statuses.join()).toBe(`${"200,404,".repeat(20)}200`);
});

it.each([
  [
    "paged",
    (client, done) => {
      const read = () => end({ kind: "range" });
      const end = endWithinMemory(new ReadPace(), client, () => 1_000_000, read, done);
      read();
    },
  ],
  ["unpaged", (client, done) => client.memory.reserve(2_000_000, done)],
])("a pipelined %s read holds its result only once it is first in line", async (_kind, read) => {
  let begun = 0;
  const served = [];
  const to = await gatewayWith(
    unary(KV.method.range, open, async (_request, client) => {
      const place = begun++;
      if (place === 0) await eventuallyPasses(() => expect(begun).toBe(4));
      await new Promise((done) => read(client, done));
      served.push(place);
      // The third response never ends, so the fourth is still queued when the connection closes.
      return place === 2 ? new Promise(() => undefined) : create(KV.method.range.output);
    }),
  );
  to.write(RANGE.repeat(4));
  await eventuallyPasses(() => expect(served.length).toBeGreaterThan(2));
  expect(served).toEqual([0, 1, 2]);
  to.destroy();
  await eventuallyPasses(() => expect(served).toHaveLength(4));
});

it("a pipelined write does not overtake a read that waits to be first in line", async () => {
  const served = [];
  const to = await gatewayWith(
    unary(KV.method.txn, open, async ({ success }, client) => {
      const kind = success[0].request.case;
      if (kind === "requestRange") await new Promise((done) => client.memory.reserve(2_000_000, done));
      served.push(kind);
      return create(KV.method.txn.output);
    }),
  );
  const kinds = ["requestRange", "requestRange", "requestPut", "requestDeleteRange"];
  const requests = kinds
    .map((kind) => JSON.stringify({ success: [{ [kind]: {} }] }))
    .map((body) => `POST /v3/kv/txn HTTP/1.1\r\nHost: x\r\nContent-Length: ${body.length}\r\n\r\n${body}`);
  to.write(requests.join(""));
  await eventuallyPasses(() => expect(served).toHaveLength(kinds.length));
  expect(served).toEqual(kinds);
});

it("a closed connection with pipelined requests leaves no call behind", async () => {
  const clients = [];
  let ended = 0;
  const to = await gatewayWith(
    unary(KV.method.range, open, (_request, client) => {
      clients.push(client);
      client.memory.keep({ release: () => ended++ });
      return new Promise(() => undefined);
    }),
  );
  to.write(RANGE.repeat(20));
  await eventuallyPasses(() => expect(clients).toHaveLength(20));
  to.destroy();
  await eventuallyPasses(() => expect(ended).toBe(20));
  expect(clients.filter(({ isGone }) => !isGone)).toEqual([]);
});
