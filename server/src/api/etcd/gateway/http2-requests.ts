import {
  Http2ServerRequest,
  Http2ServerResponse,
  type IncomingHttpHeaders,
  type ServerHttp2Stream,
} from "node:http2";
import type { Server } from "@grpc/grpc-js";

/**
 * Passes a gRPC server's non-gRPC HTTP/2 requests to `serve`. They cannot be routed by ALPN, because curl and
 * some gRPC clients offer the same protocols.
 *
 * grpc-js has no hook for this, so the private method that rejects such requests is replaced. If another
 * version of grpc-js does not call it, tests fail.
 */
export function serveOtherRequests(
  server: Server,
  serve: (request: Http2ServerRequest, response: Http2ServerResponse) => void,
): void {
  Reflect.set(
    server,
    "_verifyContentType",
    (stream: ServerHttp2Stream, headers: IncomingHttpHeaders): boolean => {
      if (headers["content-type"]?.startsWith("application/grpc") === true) return true;
      serve(new Http2ServerRequest(stream, headers, {}, []), new Http2ServerResponse(stream));
      return false;
    },
  );
}
