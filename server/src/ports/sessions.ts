import { EventEmitter } from "node:events";
import type { ServerHttp2Session } from "node:http2";
import type { Server } from "@grpc/grpc-js";

/**
 * Calls `begun` for each connection that a gRPC server gets from now on, before its first call.
 *
 * grpc-js does not expose its connections, so this reads its private member `http2Servers`.
 *
 * @throws Error if that member holds no HTTP/2 server: none is bound yet, or grpc-js has changed.
 */
export function eachSession(server: Server, begun: (session: ServerHttp2Session) => void): void {
  const found: unknown = Reflect.get(server, "http2Servers");
  const servers = found instanceof Map ? [...found.keys()] : [];
  if (servers.length === 0 || !servers.every((each) => each instanceof EventEmitter))
    throw new Error("unsupported version of @grpc/grpc-js: Server.http2Servers holds no HTTP/2 server");
  for (const http2Server of servers) http2Server.on("session", begun);
}
