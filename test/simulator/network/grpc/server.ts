import { EventEmitter } from "node:events";
import { status as grpcStatus, Metadata } from "@grpc/grpc-js";
import { EncodedMessage } from "../../../../server/src/api/grpc/encoded-message.ts";
import { bounds } from "../../../../server/src/bounds.ts";
import { transportBounds } from "../../../../server/src/transport/bounds.ts";
import { spend } from "../../world/cpu.ts";
import type { Process } from "../../world/process.ts";
import { type Cancellable, currentProcess, currentWorld } from "../../world/world.ts";
import { currentNetwork } from "../ambient.ts";
import type { Connection } from "../connection.ts";
import { EXCHANGE } from "../frames/frame-stream.ts";
import type { Acceptor } from "../network.ts";
import {
  describe,
  isEncoded,
  isMessage,
  type RemoteClientCall,
  type RemoteServerCall,
  type Status,
} from "./frames.ts";
import { intercept, type ServerInterceptor } from "./server-interceptors.ts";

interface Method {
  readonly path: string;
  readonly requestStream: boolean;
  readonly responseStream: boolean;
  readonly requestDeserialize: (bytes: Buffer) => unknown;
  readonly responseSerialize: (message: never) => Buffer;
  readonly responseDeserialize: (bytes: Buffer) => unknown;
}

type Callback = (error: Partial<Status> | null, response?: unknown) => void;
type Handler = (call: ServerCall, callback: Callback) => void;

type Options = Readonly<Record<`grpc.${string}`, number>> & {
  readonly interceptors?: readonly ServerInterceptor[];
};

const serverOf = new WeakMap<Connection, Pick<Server, "accept">>();

/** Makes `server` handle the calls of a connection. */
export function acceptCallsOn(connection: Connection, server: Pick<Server, "accept">): void {
  serverOf.set(connection, server);
}

/** Handles an incoming call on the server side of a connection. */
export function acceptCall(
  connection: Connection,
  path: string,
  metadata: Metadata,
  host: string,
  client: RemoteClientCall,
): RemoteServerCall {
  const server = serverOf.get(connection);
  if (server === undefined) throw new Error("a call on a connection that nobody accepted");
  return server.accept(connection, path, metadata, host, client);
}

/** A simulated gRPC server that listens on one or more addresses. */
export class Server {
  readonly #process: Process = currentProcess();
  readonly #options: Options;
  readonly #methods = new Map<string, { readonly method: Method; readonly handler: Handler }>();
  readonly #connections = new Set<Connection>();
  readonly #calls = new Set<ServerCall>();
  readonly #bound = new Map<string, Acceptor>();
  #whenIdle: (() => void) | undefined;

  constructor(options: Options = {}) {
    this.#options = options;
  }

  addService(definition: Record<string, Method>, handlers: Record<string, unknown>): void {
    for (const [name, method] of Object.entries(definition)) {
      const handler = handlers[name];
      if (typeof handler === "function") {
        this.#methods.set(method.path, { method, handler: handler as Handler });
      }
    }
  }

  bindAsync(
    address: string,
    _credentials: unknown,
    bound: (error: Error | null, port: number) => void,
  ): void {
    const acceptor: Acceptor = {
      process: this.#process,
      // The client ports send their own pings (transport/dead-connections.ts).
      keepalive: {
        everyMs: this.#options["grpc.keepalive_time_ms"] ?? transportBounds.clientPingMs,
        timeoutMs: this.#options["grpc.keepalive_timeout_ms"] ?? transportBounds.clientPingMs,
      },
      accept: (connection) => this.#accept(connection),
    };
    const free = currentNetwork().listen(address, acceptor);
    this.#bound.set(address, acceptor);
    const port = Number(address.slice(address.lastIndexOf(":") + 1));
    process.nextTick(() => bound(free ? null : new Error("EADDRINUSE"), port));
  }

  #accept(connection: Connection): void {
    acceptCallsOn(connection, this);
    this.#connections.add(connection);
    connection.handle(this.#process, {
      broken: () => {
        this.#connections.delete(connection);
        for (const call of [...this.#calls]) if (call.connection === connection) call.abandon();
      },
    });
  }

  accept(
    connection: Connection,
    path: string,
    metadata: Metadata,
    host: string,
    client: RemoteClientCall,
  ): RemoteServerCall {
    const registered = this.#methods.get(path);
    if (registered === undefined) {
      const details = `The server does not implement the method ${path}`;
      connection.send(this.#process, "unimplemented", () =>
        client.trailers({ code: grpcStatus.UNIMPLEMENTED, details, metadata: new Metadata() }),
      );
      return { message: () => undefined, halfClosed: () => undefined, reset: () => undefined };
    }
    const { method, handler } = registered;
    if (path !== EXCHANGE) spend("stream");
    const call = new ServerCall(this.#process, connection, method, metadata, host, client, () => {
      this.#calls.delete(call);
      if (this.#calls.size === 0) this.#whenIdle?.();
    });
    this.#calls.add(call);
    intercept(call, method, this.#options.interceptors);
    call.start(handler);
    return call;
  }

  #unbind(): void {
    for (const [address, acceptor] of this.#bound) currentNetwork().unlisten(address, acceptor);
    this.#bound.clear();
  }

  tryShutdown(done: (error?: Error) => void): void {
    this.#unbind();
    this.#whenIdle = () => {
      this.#whenIdle = undefined;
      for (const connection of this.#connections) connection.close(this.#process, "the server shut down");
      process.nextTick(done);
    };
    if (this.#calls.size === 0) this.#whenIdle();
  }

  forceShutdown(): void {
    this.#unbind();
    for (const call of [...this.#calls]) call.abandon();
    for (const connection of this.#connections) connection.close(this.#process, "the server shut down");
  }
}

/** The server side of one call. */
class ServerCall extends EventEmitter implements RemoteServerCall {
  readonly metadata: Metadata;
  readonly connection: Connection;
  request: unknown;
  readonly #process: Process;
  readonly #method: Method;
  readonly #host: string;
  readonly #client: RemoteClientCall;
  readonly #forget: () => void;
  #over = false;
  #cancelled = false;
  #sentInitial = false;
  #paused = false;
  #unread: (() => void)[] = [];
  #callback: Callback | undefined;
  #handler: Handler | undefined;
  #deliveries: Cancellable | undefined;
  /** Runs from a write to a slow client until that client reads anything. */
  #stallTimeout: Cancellable | undefined;

  constructor(
    process: Process,
    connection: Connection,
    method: Method,
    metadata: Metadata,
    host: string,
    client: RemoteClientCall,
    forget: () => void,
  ) {
    super();
    this.#process = process;
    this.connection = connection;
    this.#method = method;
    this.metadata = metadata;
    this.#host = host;
    this.#client = client;
    this.#forget = forget;
    this.on("error", (error: Partial<Status> & Error) => this.#fail(error));
  }

  start(handler: Handler): void {
    const { requestStream } = this.#method;
    this.#callback = (error, response) => {
      if (error !== null) this.#fail(error);
      else {
        if (response !== undefined) this.write(response);
        this.end();
      }
    };
    if (requestStream) {
      handler(this, this.#callback);
      if (this.listenerCount("data") === 0) this.#awaitReader();
      if (!this.#over) currentNetwork().onTaken(this.#method.path, this.metadata);
    } else this.#handler = handler;
  }

  /** Buffers messages until a reader is attached, as a Node stream does. */
  #awaitReader(): void {
    this.#paused = true;
    const listen = (event: string | symbol): void => {
      if (event !== "data") return;
      this.off("newListener", listen);
      this.resume();
    };
    this.on("newListener", listen);
  }

  /** Whether the client has cancelled the call or disconnected. */
  get cancelled(): boolean {
    return this.#cancelled;
  }

  /** Simulated connections have no certificates. */
  getAuthContext(): object {
    return {};
  }

  getPeer(): string {
    return currentNetwork().names?.ipOf(this.#host) ?? this.#host;
  }

  sendMetadata(metadata: Metadata): void {
    if (this.#sentInitial || this.#over) return;
    this.#sentInitial = true;
    this.connection.send(this.#process, "headers", () => this.#client.initial(metadata));
  }

  write(message: unknown, sent?: () => void): boolean {
    if (this.#over) return false;
    this.#sentInitial = true;
    const { path } = this.#method;
    // Encode immediately, because the message references values in the server's state. The client decodes the
    // bytes.
    const travels = {
      encoded:
        message instanceof EncodedMessage
          ? Buffer.concat(message.buffers)
          : Buffer.from(this.#method.responseSerialize(message as never)),
    };
    // The server may write a plain object that only encodes to a message. Decode it for the checkers.
    const told = isMessage(message) ? message : this.#method.responseDeserialize(travels.encoded);
    currentNetwork().onWrite(this.#process, path, told, undefined, this);
    const waits = this.connection.holds(this.#process) || this.#client.isSlow;
    if (this.#client.isSlow) {
      this.#stallTimeout ??= currentWorld().after(bounds.clientStalledMs, this.#process, "stalled", () =>
        this.#fail({ code: grpcStatus.INTERNAL, details: "Received RST_STREAM with code 2" }),
      );
    }
    this.connection.send(
      this.#process,
      `from ${path}`,
      () =>
        this.#client.message(travels, () => {
          if (this.#stallTimeout !== undefined) this.#stallTimeout.cancelled = true;
          this.#stallTimeout = undefined;
          if (!waits || sent === undefined) return;
          currentWorld().after(0, this.#process, "taken", () => {
            if (!this.#over) sent();
          });
        }),
      false,
      () => describe(told),
    );
    if (!waits && sent !== undefined) process.nextTick(sent);
    return true;
  }

  end(): void {
    if (this.#over) return;
    this.#trailers({ code: grpcStatus.OK, details: "OK", metadata: new Metadata() });
  }

  #fail(error: Partial<Status> & { readonly message?: string }): void {
    this.#trailers({
      code: error.code ?? grpcStatus.UNKNOWN,
      details: error.details ?? error.message ?? "unknown",
      metadata: error.metadata ?? new Metadata(),
    });
  }

  #trailers(status: Status): void {
    if (this.#over) return;
    this.connection.send(
      this.#process,
      `status ${status.code}`,
      () => this.#client.trailers(status),
      false,
      () => status.details,
    );
    this.#finish();
  }

  #finish(): void {
    if (this.#over) return;
    this.#over = true;
    currentNetwork().onClosed(this);
    if (this.#deliveries !== undefined) this.#deliveries.cancelled = true;
    this.#forget();
    process.nextTick(() => {
      // gRPC emits this at the end of every call, even a successful one.
      if (!this.#cancelled) this.emit("cancelled");
      this.emit("close");
    });
  }

  // ---- Incoming ----

  message(message: unknown): void {
    if (this.#over) return;
    if (this.#method.path !== EXCHANGE) spend("request");
    const decoded = isEncoded(message) ? this.#method.requestDeserialize(message.encoded) : message;
    this.#receive(() => {
      currentNetwork().onRequest(this.#method.path, decoded, this, this.metadata);
      const handler = this.#handler;
      if (handler === undefined) {
        this.emit("data", decoded);
        if (!this.#over) currentNetwork().onTaken(this.#method.path, this.metadata);
      } else {
        this.#handler = undefined;
        this.request = decoded;
        handler(this, this.#callback ?? (() => undefined));
      }
    });
  }

  halfClosed(): void {
    this.#receive(() => this.emit("end"));
  }

  reset(): void {
    this.abandon();
  }

  /** Called when the client cancels the call or disconnects. */
  abandon(): void {
    if (this.#over) return;
    this.#cancelled = true;
    this.emit("cancelled");
    this.#finish();
  }

  pause(): this {
    this.#paused = true;
    return this;
  }

  resume(): this {
    if (!this.#paused) return this;
    this.#paused = false;
    this.#deliveries = currentWorld().soon(this.#process, "read on", () => {
      const unread = this.#unread;
      this.#unread = [];
      for (const run of unread) this.#receive(run);
    });
    return this;
  }

  #receive(run: () => void): void {
    if (this.#over) return;
    if (this.#paused || this.#unread.length > 0) this.#unread.push(run);
    else run();
  }

  /** Yields the requests of a client stream in order. */
  async *[Symbol.asyncIterator](): AsyncGenerator<unknown> {
    const messages: unknown[] = [];
    let over = false;
    let failed = false;
    let wake: () => void = () => undefined;
    this.on("data", (message: unknown) => {
      messages.push(message);
      wake();
    });
    this.on("end", () => {
      over = true;
      wake();
    });
    this.on("cancelled", () => {
      failed = true;
      wake();
    });
    for (;;) {
      while (messages.length > 0) yield messages.shift();
      if (failed) throw new Error("the call was cancelled");
      if (over) return;
      await new Promise<void>((resolve) => {
        wake = resolve;
      });
    }
  }
}
