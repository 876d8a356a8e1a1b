import {
  type handleBidiStreamingCall,
  type handleUnaryCall,
  Server,
  ServerCredentials,
  type ServerDuplexStream,
  status,
} from "@grpc/grpc-js";
import {
  Auth,
  etcdServiceDefinition,
  Watch,
  type WatchRequest,
  type WatchResponse,
} from "@quorate/proto/etcd";
import { afterEach, expect, it, vi } from "vitest";
import { EtcdClient } from "./etcd-client.js";
import { EtcdWatch } from "./etcd-watch.js";
import { rangeBelow } from "./key-range.js";

type Stream = ServerDuplexStream<WatchRequest, WatchResponse>;

let server: Server;
let client: EtcdClient;
let watch: EtcdWatch;

afterEach(() => {
  vi.restoreAllMocks();
  watch.end();
  client[Symbol.dispose]();
  server.forceShutdown();
});

/** Watches an etcd that hands out the tokens "1", "2" and so on, and serves each stream as given. */
async function watching(serve: (stream: Stream, token: string) => void) {
  let logins = 0;
  const authenticate: handleUnaryCall<unknown, unknown> = (_call, done) => {
    logins += 1;
    done(null, { $typeName: "etcdserverpb.AuthenticateResponse", token: String(logins) });
  };
  const open: handleBidiStreamingCall<WatchRequest, WatchResponse> = (stream) =>
    serve(stream, String(stream.metadata.get("token")[0]));
  server = new Server();
  server.addService({ authenticate: etcdServiceDefinition(Auth).authenticate }, { authenticate });
  server.addService(etcdServiceDefinition(Watch), { watch: open });
  const port = await new Promise<number>((resolve) =>
    server.bindAsync("127.0.0.1:0", ServerCredentials.createInsecure(), (_error, bound) => resolve(bound)),
  );
  const user = { name: "root", password: "secret" };
  client = new EtcdClient({ endpoints: [`127.0.0.1:${port}`], tls: undefined, user }, 30_000);
  watch = new EtcdWatch(client, rangeBelow(undefined), 1);
  return watch[Symbol.asyncIterator]();
}

const progress = (revision: bigint): WatchResponse => ({
  $typeName: "etcdserverpb.WatchResponse",
  header: { $typeName: "etcdserverpb.ResponseHeader", clusterId: 1n, memberId: 1n, raftTerm: 1n, revision },
  ...{
    watchId: 0n,
    created: false,
    canceled: false,
    compactRevision: 0n,
    cancelReason: "",
    fragment: false,
    events: [],
  },
});

it("logs in again when its token has expired", async () => {
  const cancelReason = "rpc error: code = Unauthenticated desc = etcdserver: invalid auth token";
  const refusal = { ...progress(1n), created: true, canceled: true, cancelReason };
  const told = await watching((stream, token) => stream.write(token === "2" ? progress(7n) : refusal));
  expect((await told.next()).value).toEqual({ changes: [], revision: 7 });
});

it("goes on when its node fails after a long time without changes", async () => {
  const streams: Stream[] = [];
  const told = await watching((stream) => stream.write(progress(BigInt(streams.push(stream)))));
  await told.next();
  const now = performance.now.bind(performance);
  vi.spyOn(performance, "now").mockImplementation(() => now() + 600_000);
  streams[0]?.emit("error", { code: status.UNAVAILABLE, details: "stopping" });
  expect((await told.next()).value).toEqual({ changes: [], revision: 2 });
});
