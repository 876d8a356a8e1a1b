import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import { Http2ServerRequest } from "node:http2";
import { status } from "@grpc/grpc-js";
import { type Caller, nobody } from "../../../operations/auth/callers.ts";
import { bearerToken, type Credentials } from "../../../operations/auth/credentials.ts";
import type { Guard } from "../../../operations/auth/guard.ts";
import { outcomeOf } from "../../../operations/errors.ts";
import { withApplication } from "../../../operations/load-source.ts";
import { RequestClient } from "../../../operations/origin.ts";
import type { StateReader } from "../../../operations/state-reader.ts";
import { tolerateStall } from "../../../transport/stall-timeout.ts";
import { apiBounds } from "../../bounds.ts";
import { EncodedMessage } from "../../grpc/encoded-message.ts";
import { EtcdError, etcdError, unimplemented } from "../errors.ts";
import type { StreamMethod, UnaryMethod } from "../method.ts";
import { LongResponse, StreamedResponse } from "../responses/long-response.ts";
import { emitJson } from "../responses/long-writing.ts";
import { type Serving, toEtcdError } from "../serving.ts";
import { errorBody, httpStatusOf, streamErrorBody } from "./gateway-errors.ts";
import { Documents, requestOf, responseJson } from "./json.ts";
import { closeWithConnection, placeInPipeline, serveQueued } from "./pipelined-responses.ts";
import type { Reports } from "./reports.ts";
import { type Line, outputOf, responseLines } from "./response-lines.ts";
import { Routes } from "./routes.ts";

/** Timeout for receiving a request's headers, in milliseconds. */
const HEAD_MAX_MS = 10_000;

/** Milliseconds without any byte of a request's body after which the connection is closed. */
const STALLED_MS = 30_000;

/**
 * Creates the JSON gateway, which serves each gRPC method as a POST endpoint, plus a few GET status
 * endpoints. Its "request" event also accepts requests and responses from the HTTP/2 compatibility API.
 */
export function createGateway(
  methods: readonly (UnaryMethod | StreamMethod)[],
  serving: Serving,
  guard: Guard,
  reports: Reports,
  state: Pick<StateReader, "requestLimits">,
): Server {
  const authorizer = new GatewayAuthorizer(serving, guard, state);
  const routes = new Routes(methods);
  const server = createServer((request, response) => {
    closeWithConnection(request, response);
    const [path = "", query = ""] = (request.url ?? "").split("?");
    if (request.method === "GET" || request.method === "HEAD") {
      const report = reports.find(path, new URLSearchParams(query));
      if (report !== undefined) {
        sendJson(response, report.status, report.body);
        return;
      }
    }
    const method = routes.find(path);
    if (method === undefined) fail(response, new EtcdError(status.NOT_FOUND, "Not Found"));
    else if (request.headers.upgrade?.toLowerCase() === "websocket")
      fail(
        response,
        unimplemented("WebSocket is not supported: POST the request, and read the response as a stream"),
      );
    else if (request.method !== "POST")
      fail(response, new EtcdError(status.UNIMPLEMENTED, "Method Not Allowed"));
    else if ("serve" in method) serveOne(method, authorizer, request, response);
    else serveStream(method, authorizer, request, response);
  });
  server.headersTimeout = HEAD_MAX_MS;
  server.keepAliveTimeout = apiBounds.gatewayIdleMs;
  // A watch's request body may stay open for the lifetime of the watch.
  server.requestTimeout = 0;
  return server;
}

function serveOne(
  method: UnaryMethod,
  authorizer: GatewayAuthorizer,
  request: IncomingMessage,
  response: ServerResponse,
): void {
  bodyOf(request, authorizer.bodyBytesMax)
    .then((text) => requestOf(method.desc.input, text))
    .then((message) =>
      authorizer.admit(method, message, request, response, ({ client }) =>
        authorizer.guard.serve(
          method.call,
          client,
          message,
          async () => {
            const place = client.memory?.pipeline;
            const serve = () => method.serve(message, client);
            const result = await (place ? serveQueued(request.socket, place, message, serve) : serve());
            if (result instanceof StreamedResponse) {
              response.writeHead(200, { "content-type": "application/json" });
              await authorizer.serving.send(result, emitJson, client, outputOf(response));
              return undefined;
            }
            return result instanceof LongResponse
              ? await authorizer.serving.encode(result, emitJson, client)
              : responseJson(method.desc.output, result);
          },
          outcomeOfError,
        ),
      ),
    )
    .then(
      (body) => (response.headersSent ? response.end() : sendJson(response, 200, body)),
      (thrown: unknown) => (response.headersSent ? response.destroy() : fail(response, toEtcdError(thrown))),
    );
}

function outcomeOfError(thrown: unknown): string {
  return toEtcdError(thrown).outcome;
}

async function bodyOf(request: IncomingMessage, bytesMax: number): Promise<string> {
  request.setTimeout(STALLED_MS, () => request.destroy());
  const parts: Buffer[] = [];
  let bytes = 0;
  // Drain an oversized body, since clients read the response only after they finish sending.
  for await (const part of request as AsyncIterable<Buffer>) {
    bytes += part.length;
    if (bytes <= bytesMax) parts.push(part);
    else parts.length = 0;
  }
  // The call may block for a long time, for example on a held lock.
  request.setTimeout(0);
  if (bytes > bytesMax) throw etcdError("requestTooLarge");
  return Buffer.concat(parts).toString();
}

function serveStream(
  method: StreamMethod,
  authorizer: GatewayAuthorizer,
  request: IncomingMessage,
  response: ServerResponse,
): void {
  const lines = responseLines(response);
  const sendLine = (code: number, line: Line): void => {
    if (!response.headersSent) response.writeHead(code, { "content-type": "application/json" });
    lines.write(line);
  };
  let isOver = false;
  const end = (error?: EtcdError): void => {
    if (isOver) return;
    isOver = true;
    if (error !== undefined)
      sendLine(httpStatusOf(error), { body: `${JSON.stringify(streamErrorBody(error))}\n` });
    lines.end();
  };
  const serve = ({ caller, client }: Admitted): void => {
    if (client.isGone) return;
    const output = request instanceof Http2ServerRequest ? request.stream : request.socket;
    const handler = method.open({
      client,
      caller,
      needsLeader: needsLeader(request),
      isJson: true,
      write: (message, sent) => {
        if (isOver) return;
        const body =
          message instanceof EncodedMessage
            ? message
            : `${JSON.stringify({ result: responseJson(method.desc.output, message) })}\n`;
        sendLine(200, { body, sent });
      },
      pause: () => void request.pause(),
      resume: () => void request.resume(),
      tolerateStall: (holdsLittle) => tolerateStall(output, () => !isOver && holdsLittle()),
      end,
    });
    response.once("close", () => handler.closed());
    const documents = new Documents();
    let hasRequest = false;
    request.setEncoding("utf8");
    request.on("data", (piece: string) => {
      if (isOver) return;
      try {
        for (const text of documents.add(piece)) {
          hasRequest = true;
          handler.request(requestOf(method.desc.input, text));
        }
        if (documents.length > authorizer.bodyBytesMax) throw etcdError("requestTooLarge");
      } catch (thrown) {
        handler.closed();
        end(toEtcdError(thrown));
      }
    });
    request.on("end", () => {
      // An empty body is an empty request, as for unary calls.
      if (!hasRequest && !isOver && method.desc.methodKind === "server_streaming")
        handler.request(requestOf(method.desc.input, "{}"));
      handler.finished();
    });
  };
  authorizer
    .admit(method, "stream", request, response, serve)
    .catch((thrown: unknown) => end(toEtcdError(thrown)));
}

/** The caller of an admitted request. */
interface Admitted {
  readonly caller: Caller;
  readonly client: RequestClient;
}

/** Authorizes gateway requests. */
class GatewayAuthorizer {
  readonly serving: Serving;
  readonly guard: Guard;
  readonly #state: Pick<StateReader, "requestLimits">;

  constructor(serving: Serving, guard: Guard, state: Pick<StateReader, "requestLimits">) {
    this.serving = serving;
    this.guard = guard;
    this.#state = state;
  }

  /** Maximum body size: the largest gRPC request, plus the overhead of base64 and JSON field names. */
  get bodyBytesMax(): number {
    return 2 * this.#state.requestLimits.requestBytesMax;
  }

  async admit<Reply>(
    { call }: UnaryMethod | StreamMethod,
    message: object | "stream",
    request: IncomingMessage,
    response: ServerResponse,
    serve: (admitted: Admitted) => Reply | Promise<Reply>,
  ): Promise<Reply> {
    const { remoteAddress, remotePort } = request.socket;
    const address = `${remoteAddress}:${remotePort}`;
    const isStream = message === "stream";
    const presented = credentialsOf(request);
    const isGone = (): boolean => outputOf(response).destroyed;
    const attempt = (): Promise<Caller> =>
      outcomeOf((done) => this.guard.admit(call, presented, address, message, done));
    const caller =
      call.policy === "open"
        ? nobody
        : await this.serving.admit(needsLeader(request), isGone, attempt).catch((thrown: unknown) => {
            throw toEtcdError(thrown);
          });
    const limiter = this.guard.callers.limiters.of(caller.user, address);
    const onEnd = isStream ? undefined : (ended: () => void): void => void response.once("close", ended);
    const named = withApplication(caller, request.headers["user-agent"]);
    const client = new RequestClient(named, address, limiter, isGone, onEnd, placeInPipeline(response));
    return this.serving.begin(needsLeader(request), () => serve({ caller: named, client }));
  }
}

function needsLeader({ headers }: IncomingMessage): boolean {
  return headers["grpc-metadata-hasleader"] === "true";
}

function credentialsOf({ headers: { authorization } }: IncomingMessage): Credentials {
  return {
    // Clients send the raw token, without a scheme.
    token:
      authorization !== undefined && /^\S+$/.test(authorization) ? authorization : bearerToken(authorization),
    // etcd's gateway proxies over its own connection, so client certificates do not identify its users.
    certificateName: () => undefined,
  };
}

function sendJson(response: ServerResponse, code: number, body: unknown): void {
  const isPlain = typeof body === "string";
  // A string would stay in memory beside its encoded copy until a slow client has read it.
  const bytes = Buffer.isBuffer(body) ? body : Buffer.from(isPlain ? body : JSON.stringify(body));
  const type = isPlain ? "text/plain; charset=utf-8" : "application/json";
  response.writeHead(code, { "content-type": type, "content-length": bytes.length });
  response.end(bytes);
}

function fail(response: ServerResponse, error: EtcdError): void {
  sendJson(response, httpStatusOf(error), errorBody(error));
}
