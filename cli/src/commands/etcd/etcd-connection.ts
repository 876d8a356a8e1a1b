import { setTimeout as sleep } from "node:timers/promises";
import { type Client, type ClientDuplexStream, Metadata, type ServiceError, status } from "@grpc/grpc-js";
import { Auth, etcdServiceDefinition, type GrpcMethod } from "#proto/etcd";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { clientOf, reasonIn } from "./etcd-channel.ts";
import type { EtcdAccess } from "./etcd-options.ts";

const { authenticate } = etcdServiceDefinition(Auth);

/** How long to keep retrying a request while no etcd member responds, in milliseconds. */
const RETRY_MS = 30_000;
/** The delay between retries, in milliseconds. */
const PAUSE_MS = 250;
/** The interval and timeout of health probes to the member that serves a stream, in milliseconds. */
const PROBE_INTERVAL_MS = 2_000;
const PROBE_TIMEOUT_MS = 5_000;

/** A gRPC method with any request type. */
export interface Method<Response> extends Pick<GrpcMethod, "path"> {
  readonly requestSerialize: (request: never) => Buffer;
  readonly responseDeserialize: (bytes: Buffer) => Response;
}

/** A request that only a member with a quorum can serve. */
export interface Probe {
  readonly method: Method<unknown>;
  readonly request: object;
}

type Status = Pick<ServiceError, "code" | "details">;

/** Whether a retry on another member may succeed. */
function isTransient({ code, details }: Status): boolean {
  return (
    [status.UNAVAILABLE, status.DEADLINE_EXCEEDED, status.CANCELLED].includes(code) ||
    /too many requests|RST_STREAM/.test(details)
  );
}

/**
 * Whether the error means that the token has expired, or is a JWT issued before etcd's users or roles
 * changed.
 */
export function isStaleToken(details: string): boolean {
  return /invalid auth token|revision of auth store is old/.test(details);
}

/** Manages the connections to an etcd cluster, including login and failover between members. */
export class EtcdConnection implements Disposable {
  readonly #access: EtcdAccess;
  readonly #timeoutMs: number;
  readonly #clients: readonly Client[];
  #member = 0;
  /** Shared by concurrent requests, because each login costs etcd a password hash. */
  #token: Promise<string> | undefined;
  #hasResponded = false;

  /** `timeoutMs`: how long one member may take to respond. */
  constructor(access: EtcdAccess, timeoutMs: number) {
    this.#access = access;
    this.#timeoutMs = timeoutMs;
    this.#clients = access.endpoints.map((endpoint) => clientOf(endpoint, access.tls));
  }

  /** The index of the member that is in use. */
  get member(): number {
    return this.#member;
  }

  /** Whether etcd has issued a token for the requests so far. */
  async isLoggedIn(): Promise<boolean> {
    return Boolean(await this.#token);
  }

  /**
   * Retries a request until a member responds, so etcd may apply it twice. `retryWith` can modify the request
   * before each retry.
   * @throws CommandFailure if etcd rejects the request, or no member responds.
   */
  async call<Request extends object, Response>(
    method: Method<Response>,
    first: Request,
    retryWith = (failed: Request): Request => failed,
  ): Promise<Response> {
    const sinceMs = performance.now();
    for (let request = first; ; request = retryWith(request)) {
      const member = this.#member;
      this.#token ??= this.#login(member);
      const token = this.#token;
      try {
        const response = await this.#send(member, method, request, await token, this.#timeoutMs);
        this.#hasResponded = true;
        return response;
      } catch (error) {
        const isUsable = !isStaleToken(String(error)) && (await token.catch(() => undefined)) !== undefined;
        if (!isUsable && this.#token === token) this.#token = undefined;
        await this.failOver(member, error, sinceMs);
      }
    }
  }

  /**
   * Opens a stream, which fails when its member stops serving `probe`: a member that has lost power or its
   * quorum keeps a stream open and sends nothing. Logs in first, because etcd 3.4 reports a stale token on a
   * stream as a missing permission.
   */
  async stream<Request, Response>(
    member: number,
    { path, requestSerialize, responseDeserialize }: Method<Response>,
    probe: Probe,
  ): Promise<ClientDuplexStream<Request, Response>> {
    const token = await this.#login(member);
    const serialize = requestSerialize as (request: Request) => Buffer;
    const client = this.#clients[member] as Client;
    const stream = client.makeBidiStreamRequest(path, serialize, responseDeserialize, metadataOf(token));
    const timeoutMs = Math.min(this.#timeoutMs, PROBE_TIMEOUT_MS);
    const timer = setInterval(() => {
      this.#send(member, probe.method, probe.request, token, timeoutMs).catch((error: ServiceError) => {
        if (isTransient(error)) stream.destroy(error);
      });
    }, PROBE_INTERVAL_MS).unref();
    for (const end of ["status", "close"]) stream.once(end, () => clearInterval(timer));
    return stream;
  }

  /**
   * Switches away from a member after a failed attempt, and pauses before the retry.
   * @throws CommandFailure if the error is permanent, or attempts have failed for too long since `sinceMs`.
   */
  async failOver(member: number, error: unknown, sinceMs: number): Promise<void> {
    const failure = error as ServiceError;
    // If etcd has never responded, the address may be mistyped, so give up after one timeout per endpoint.
    const retryMs = Math.max(this.#hasResponded ? RETRY_MS : 0, this.#timeoutMs * this.#clients.length);
    const needsLogin = isStaleToken(failure.details) && this.#access.user !== undefined;
    if (!(needsLogin || isTransient(failure)) || performance.now() - sinceMs > retryMs) {
      throw this.#failure(failure);
    }
    // Advance only once if several requests fail on the same member, so that the next member is not skipped.
    if (!needsLogin && member === this.#member) this.#member = (member + 1) % this.#clients.length;
    await sleep(PAUSE_MS);
  }

  [Symbol.dispose](): void {
    for (const client of this.#clients) client.close();
  }

  async #send<Response>(
    member: number,
    { path, requestSerialize, responseDeserialize }: Method<Response>,
    request: object,
    token: string,
    timeoutMs: number,
  ): Promise<Response> {
    const client = this.#clients[member] as Client;
    const options = { deadline: Date.now() + timeoutMs };
    return await new Promise((resolve, reject) => {
      const done = (error: ServiceError | null, response?: Response): void =>
        response === undefined ? reject(error) : resolve(response);
      const serialize = requestSerialize as (request: object) => Buffer;
      client.makeUnaryRequest(
        path,
        serialize,
        responseDeserialize,
        request,
        metadataOf(token),
        options,
        done,
      );
    });
  }

  /** Resolves to a token, "" if none is needed. */
  async #login(member: number): Promise<string> {
    const { user } = this.#access;
    if (user === undefined) return "";
    const request = { $typeName: "etcdserverpb.AuthenticateRequest", ...user };
    try {
      return (await this.#send(member, authenticate, request, "", this.#timeoutMs)).token;
    } catch (error) {
      if (/authentication is not enabled/.test(String(error))) return "";
      throw error;
    }
  }

  #failure(error: ServiceError): CommandFailure {
    const where = this.#access.endpoints.join(",");
    const message = error.details || error.message;
    if (isTransient(error)) {
      return new CommandFailure(exitCode.unavailable, `cannot reach etcd at ${where}: ${reasonIn(message)}`, {
        cause: error,
      });
    }
    if (error.code === status.UNIMPLEMENTED) {
      const advice = "set --from to the client port of etcd, usually 2379";
      return new CommandFailure(exitCode.failed, `${where} does not serve the etcd v3 API: ${advice}`, {
        cause: error,
      });
    }
    const isDenied =
      [status.PERMISSION_DENIED, status.UNAUTHENTICATED].includes(error.code) ||
      /user name is empty|authentication failed/.test(message);
    const advice = isDenied ? "; set ETCDCTL_USER to an etcd user with permission for these keys" : "";
    const code = isDenied ? exitCode.notAllowed : exitCode.failed;
    return new CommandFailure(code, `etcd at ${where} rejected the request: ${message}${advice}`, {
      cause: error,
    });
  }
}

function metadataOf(token: string): Metadata {
  const metadata = new Metadata();
  // With this header, a member without a leader rejects the call instead of waiting.
  metadata.set("hasleader", "true");
  if (token !== "") metadata.set("token", token);
  return metadata;
}
