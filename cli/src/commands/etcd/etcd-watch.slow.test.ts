import {
  type handleBidiStreamingCall,
  type handleUnaryCall,
  Server,
  ServerCredentials,
  type ServerDuplexStream,
  status,
} from "@grpc/grpc-js";
import { afterEach, expect, it, vi } from "vitest";
import {
  Auth,
  etcdServiceDefinition,
  KV,
  type RangeRequest,
  type RangeResponse,
  Watch,
  type WatchRequest,
  type WatchResponse,
} from "#proto/etcd";
import { EtcdClient } from "./etcd-client.ts";
import { EtcdWatch } from "./etcd-watch.ts";
import { rangeBelow } from "./key-range.ts";

type Stream = ServerDuplexStream<WatchRequest, WatchResponse>;

/** The behaviour of a mock etcd member, which issues the tokens "1", "2" and so on. */
interface Member {
  /** Called with the revision at which a watch begins. */
  readonly watch?: (stream: Stream, from: number, token: string) => void;
  readonly range?: handleUnaryCall<RangeRequest, unknown>;
}

const all = rangeBelow(undefined);
const ends: (() => void)[] = [];

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
  for (const end of ends.splice(0).reverse()) end();
});

const headerAt = (revision: number) =>
  ({
    $typeName: "etcdserverpb.ResponseHeader",
    clusterId: 1n,
    memberId: 1n,
    raftTerm: 1n,
    revision: BigInt(revision),
  }) as const;

const atRevision7: handleUnaryCall<RangeRequest, unknown> = (_call, done) =>
  done(null, {
    $typeName: "etcdserverpb.RangeResponse",
    header: headerAt(7),
    kvs: [],
    more: false,
    count: 0n,
  } satisfies RangeResponse);

async function start({ watch, range = atRevision7 }: Member): Promise<string> {
  let logins = 0;
  const authenticate: handleUnaryCall<unknown, unknown> = (_call, done) => {
    logins += 1;
    done(null, { $typeName: "etcdserverpb.AuthenticateResponse", token: String(logins) });
  };
  const open: handleBidiStreamingCall<WatchRequest, WatchResponse> = (stream) => {
    stream.on("data", ({ requestUnion }: WatchRequest) => {
      if (requestUnion.case !== "createRequest") return;
      watch?.(stream, Number(requestUnion.value.startRevision), String(stream.metadata.get("token")[0]));
    });
  };
  const server = new Server();
  server.addService({ authenticate: etcdServiceDefinition(Auth).authenticate }, { authenticate });
  server.addService({ range: etcdServiceDefinition(KV).range }, { range });
  server.addService(etcdServiceDefinition(Watch), { watch: open });
  ends.push(() => server.forceShutdown());
  return await new Promise((resolve) =>
    server.bindAsync("127.0.0.1:0", ServerCredentials.createInsecure(), (_, port) =>
      resolve(`127.0.0.1:${port}`),
    ),
  );
}

async function clientOf(...members: readonly Member[]): Promise<EtcdClient> {
  const endpoints = await Promise.all(members.map(start));
  const client = new EtcdClient(
    { endpoints, tls: undefined, user: { name: "root", password: "secret" } },
    30_000,
  );
  ends.push(() => client[Symbol.dispose]());
  return client;
}

/** Starts a watch. Returns a function that resolves to the revision and size of the next batch of changes. */
async function watching(...members: readonly Member[]): Promise<() => Promise<unknown>> {
  const watch = new EtcdWatch(await clientOf(...members), all, 1);
  ends.push(() => watch.end());
  const deliveries = watch[Symbol.asyncIterator]();
  return async () => {
    const { value } = await deliveries.next();
    return value && [value.revision, value.changes.length];
  };
}

function response(fields: Partial<WatchResponse>): WatchResponse {
  const empty = {
    watchId: 0n,
    created: false,
    canceled: false,
    compactRevision: 0n,
    cancelReason: "",
    fragment: false,
  };
  return { $typeName: "etcdserverpb.WatchResponse", header: headerAt(1), ...empty, events: [], ...fields };
}

const progress = (revision: number) => response({ header: headerAt(revision) });

function event(revision: number): WatchResponse {
  const [key, modRevision] = [Buffer.from("k"), BigInt(revision)];
  const kv = {
    $typeName: "mvccpb.KeyValue",
    key,
    value: key,
    modRevision,
    createRevision: 1n,
    version: 1n,
    lease: 0n,
  } as const;
  return response({ events: [{ $typeName: "mvccpb.Event", type: 0, kv }] });
}

/** Mocks the clock to advance by one second on every read. */
function slowClock(): void {
  let nowMs = performance.now();
  vi.spyOn(performance, "now").mockImplementation(() => {
    nowMs += 1_000;
    return nowMs;
  });
}

it.each(["invalid auth token", "revision of auth store is old"])("logs in again after `%s`", async (text) => {
  const details = `etcdserver: ${text}`;
  const refusal = response({ created: true, canceled: true, cancelReason: details });
  const next = await watching({
    watch: (stream, _, token) => stream.write(token === "2" ? event(7) : refusal),
  });
  expect(await next()).toEqual([7, 1]);
  const client = await clientOf({
    range: (call, done) =>
      call.metadata.get("token")[0] === "2"
        ? atRevision7(call, done)
        : done({ code: status.INVALID_ARGUMENT, details }),
  });
  // Concurrent requests share one login.
  expect(await Promise.all([1, 2, 3].map(() => client.revision(all)))).toEqual([7, 7, 7]);
});

it("an etcd watch resumes when its member fails after a long idle period", async () => {
  const streams: Stream[] = [];
  const next = await watching({ watch: (stream) => stream.write(event(streams.push(stream))) });
  await next();
  const now = performance.now.bind(performance);
  vi.spyOn(performance, "now").mockImplementation(() => now() + 600_000);
  streams[0]?.emit("error", { code: status.UNAVAILABLE, details: "stopping" });
  expect(await next()).toEqual([2, 1]);
});

it("fails over from a member that keeps the stream open but stops responding", async () => {
  const next = await watching(
    { watch: (stream) => stream.write(event(3)), range: () => undefined },
    { watch: (stream, from) => stream.write(event(from)) },
  );
  expect([await next(), await next()]).toEqual([
    [3, 1],
    [4, 1],
  ]);
});

it("delivers events that follow a progress response for a later revision, as etcd 3.4.23 sends them", async () => {
  const responses = [progress(9), event(5), progress(9), progress(9), event(8)];
  const next = await watching({ watch: (stream) => responses.map((each) => stream.write(each)) });
  slowClock();
  expect([await next(), await next(), await next()]).toEqual([
    [5, 1],
    [9, 0],
    [8, 1],
  ]);
});

it.each([
  [8, true],
  [11, false],
])(
  "an etcd watch resumes after a compaction at %i only if progress responses show that it missed no events",
  async (compacted, resumes) => {
    const cancel = response({ canceled: true, compactRevision: BigInt(compacted) });
    const next = await watching({
      watch: (stream, from) =>
        (from === 1 ? [progress(9), progress(9), cancel] : [event(from + 10)]).map((each) =>
          stream.write(each),
        ),
    });
    slowClock();
    expect(await next()).toEqual([9, 0]);
    if (resumes) expect(await next()).toEqual([compacted + 10, 1]);
    else await expect(next()).rejects.toThrow("etcd has compacted its changes since revision 1");
  },
);

it("requests a smaller page after one that timed out", async () => {
  const client = await clientOf({
    range: (call, done) =>
      call.request.limit > 2n ? done({ code: status.DEADLINE_EXCEEDED }) : atRevision7(call, done),
  });
  expect((await client.readPages(all).next()).value).toMatchObject({ revision: 7 });
});

it("dials etcd directly when http_proxy is set", async () => {
  // The proxy address points at a gRPC server, so the connection would fail if the client used the proxy.
  const proxy = `http://${await start({})}`;
  for (const name of ["grpc_proxy", "https_proxy", "http_proxy"]) vi.stubEnv(name, proxy);
  for (const name of ["no_grpc_proxy", "no_proxy"]) vi.stubEnv(name, "");
  expect(await (await clientOf({})).revision(all)).toBe(7);
});
