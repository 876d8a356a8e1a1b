import {
  createServer,
  type IncomingMessage,
  type RequestListener,
  type Server,
  type ServerOptions,
  type ServerResponse,
} from "node:http";

/**
 * Timeouts in milliseconds for a request's headers and for the whole request. The latter allows the largest
 * value on a slow link.
 */
const HEAD_MAX_MS = 5_000;
const REQUEST_MAX_MS = 300_000;
/** Node.js checks these timeouts only every 30 s by default, and would keep a silent client that long. */
const options: ServerOptions = { connectionsCheckingInterval: 2_000 };

/** The data sources of the HTTP port. */
export interface HttpSources {
  readonly readiness: () => { readonly ready: boolean; readonly reason: string };
  /** Returns all metrics in the Prometheus format, or undefined if they are not available yet. */
  readonly metrics: () => Promise<string | undefined>;
  /** Handles all other requests; undefined if the console is disabled or not started yet. */
  readonly console?: () => ((request: IncomingMessage, response: ServerResponse) => void) | undefined;
}

const own: ReadonlySet<string> = new Set(["/livez", "/readyz", "/metrics"]);

/** How the port is secured. */
export interface HttpSecurity {
  createServer(options: ServerOptions, listener: RequestListener): Server;
  /** Whether the client presented a trusted certificate, or the port does not require one. */
  trusts(socket: unknown): boolean;
}

const plain: HttpSecurity = { createServer, trusts: () => true };

const certificate = "a client certificate that is valid and not revoked: see --http-tls-ca";

/**
 * Serves the HTTP port. `/livez` reports that the process is running. `/readyz` reports that the node has
 * caught up with a leader, or returns 503 with the reason. `/metrics` serves the metrics, and all other paths
 * go to the console. The two probes work without a client certificate even if the port requires one; they
 * reveal only liveness and readiness.
 */
export function createHttpServer({ readiness, metrics, console }: HttpSources, security = plain): Server {
  const server = security.createServer(options, (request, response) => {
    const respond = (status: number, body: object): void => {
      response.writeHead(status, { "content-type": "application/json" });
      response.end(`${JSON.stringify(body)}\n`);
    };
    const path = request.url?.split("?")[0] ?? "";
    const isTrusted = security.trusts(request.socket);
    const others = own.has(path) || !isTrusted ? undefined : console?.();
    if (others !== undefined) others(request, response);
    else if (!isTrusted && console !== undefined && (path === "/" || path.startsWith("/console/"))) {
      respond(403, { error: `the console requires ${certificate}` });
    } else if (console !== undefined && path.startsWith("/console/api/")) {
      respond(503, { error: { code: "UNAVAILABLE", message: "it is starting" } });
    } else if (request.method !== "GET" && request.method !== "HEAD") respond(405, { error: "only GET" });
    else if (path === "/livez") respond(200, { status: "ok" });
    else if (path === "/readyz") {
      const { ready, reason } = readiness();
      const status = ready ? "ok" : "not ready";
      respond(ready ? 200 : 503, isTrusted ? { status, reason } : { status });
    } else if (path === "/metrics" && !isTrusted) {
      respond(403, { error: `metrics require ${certificate}` });
    } else if (path === "/metrics") {
      metrics().then(
        (text) => {
          if (text === undefined) respond(503, { status: "not ready", reason: "this node is starting" });
          else {
            response.writeHead(200, { "content-type": "text/plain; version=0.0.4; charset=utf-8" });
            response.end(text);
          }
        },
        (error: unknown) => respond(500, { error: String(error) }),
      );
    } else if (path === "/" && console !== undefined) {
      respond(503, { error: "this node is starting: try again" });
    } else respond(404, { error: "not found: this port serves /livez, /readyz and /metrics" });
  });
  server.requestTimeout = REQUEST_MAX_MS;
  server.headersTimeout = HEAD_MAX_MS;
  return server;
}
