import { request } from "node:http";
import { connect } from "node:http2";
import type { Readable } from "node:stream";
import { create, toBinary } from "@bufbuild/protobuf";
import * as native from "#proto";
import * as etcd from "#proto/etcd";
import type { LocalCluster } from "./local-cluster.ts";

/** Every way in which a client can watch. */
export const transports = ["native", "etcd", "gateway", "gateway over HTTP/2"] as const;
export type Transport = (typeof transports)[number];

/** A watch on a connection of its own, whose responses are not decoded. */
export interface RawWatcher extends Disposable {
  readonly responses: Readable;
  readonly bytes: number;
}

/** Watches the keys below `path` at the first node, and resolves once the watch is created. */
export async function rawWatcher(
  cluster: Pick<LocalCluster, "endpoints" | "etcdEndpoints">,
  transport: Transport,
  path: string,
  previous = false,
): Promise<RawWatcher> {
  const origin = `http://${(transport === "native" ? cluster.endpoints : cluster.etcdEndpoints)[0]}`;
  const { route, type, body } = requestOf(transport, path, previous);
  const session = transport === "gateway" ? undefined : connect(origin).on("error", () => undefined);
  const responses = await new Promise<Readable>((resolve, reject) => {
    if (session === undefined) {
      request(origin + route, { method: "POST", agent: false }, resolve)
        .on("error", reject)
        .end(body);
      return;
    }
    const stream = session.request({ ":method": "POST", ":path": route, "content-type": type });
    stream.write(body);
    resolve(stream);
  });
  const watcher = { responses, bytes: 0, [Symbol.dispose]: () => void (session ?? responses).destroy() };
  await new Promise((created, failed) => responses.once("data", created).on("error", failed));
  responses.on("data", (piece: Buffer) => {
    watcher.bytes += piece.length;
  });
  return watcher;
}

function requestOf(transport: Transport, path: string, previous: boolean) {
  const [key, rangeEnd] = [Buffer.from(`${path}/`), Buffer.from(`${path}0`)];
  if (transport === "native") {
    const value = { watchId: 1n, path, recursive: true, previous };
    const message = create(native.WatchRequestSchema, { request: { case: "create", value } });
    return grpcRequest("/quorate.v1.WatchService/Watch", toBinary(native.WatchRequestSchema, message));
  }
  if (transport === "etcd") {
    const value = { key, rangeEnd, prevKv: previous };
    const message = create(etcd.WatchRequestSchema, { requestUnion: { case: "createRequest", value } });
    return grpcRequest("/etcdserverpb.Watch/Watch", toBinary(etcd.WatchRequestSchema, message));
  }
  const watch = { key: key.toString("base64"), range_end: rangeEnd.toString("base64"), prev_kv: previous };
  return { route: "/v3/watch", type: "application/json", body: JSON.stringify({ create_request: watch }) };
}

function grpcRequest(route: string, message: Uint8Array) {
  const prefix = Buffer.alloc(5);
  prefix.writeUInt32BE(message.length, 1);
  return { route, type: "application/grpc", body: Buffer.concat([prefix, message]) };
}
