import { connectivityState, status as grpcStatus, Metadata } from "@grpc/grpc-js";
import type { Handle } from "../../world/footprint.ts";
import type { Process } from "../../world/process.ts";
import { type Cancellable, currentProcess, currentWorld } from "../../world/world.ts";
import { currentNetwork } from "../ambient.ts";
import { ClientSocket, type ObservedCredentials } from "../client-socket.ts";
import type { Connection } from "../connection.ts";
import type { Dialled } from "../network.ts";
import { ClientCall, type Deserialize, type Serialize } from "./client-call.ts";

type Options = { readonly deadline?: number | Date };

/** A client interceptor. */
type Interceptor = (options: object, next: () => Started) => Started;
type Started = { start(metadata: Metadata): void };

/** The options of a channel. */
type ChannelOptions = Readonly<Record<string, unknown>> & { readonly interceptors?: readonly Interceptor[] };

/** A channel to one address. */
export class Client implements Handle {
  readonly #process: Process = currentProcess();
  readonly #address: string;
  readonly #options: ChannelOptions;
  /** Set for the channels of the SDK. */
  readonly #dialled: ObservedCredentials["dialled"];
  #socket: ClientSocket | undefined;
  #state: number = connectivityState.IDLE;
  #connection: Connection | undefined;
  #backoffMs: number;
  #closed = false;
  readonly #calls = new Set<ClientCall>();
  #waiting: ClientCall[] = [];
  #watchers: { readonly from: number; readonly changed: (error?: Error) => void; deadline: Cancellable }[] =
    [];

  constructor(address: string, credentials: ObservedCredentials | undefined, options: ChannelOptions = {}) {
    this.#address = address;
    this.#dialled = credentials?.dialled;
    this.#options = options;
    this.#backoffMs = this.#option("grpc.initial_reconnect_backoff_ms", 1_000);
  }

  get description(): string {
    return `${connectivityState[this.#state]} channel to ${this.#address}`;
  }

  get keepsAlive(): boolean {
    return this.#calls.size > 0 || this.#waiting.some(({ over }) => !over);
  }

  #option(name: string, otherwise: number): number {
    const value = this.#options[name];
    return typeof value === "number" ? value : otherwise;
  }

  /** Runs the interceptor and returns the call's resulting metadata. */
  #started(given: Metadata): Metadata {
    const [interceptor] = this.#options.interceptors ?? [];
    if (interceptor === undefined) return given;
    let started = given.clone();
    const last: Started = {
      start: (metadata) => {
        started = metadata;
      },
    };
    interceptor({}, () => last).start(started);
    return started;
  }

  getChannel(): this {
    return this;
  }

  getConnectivityState(connect: boolean): number {
    if (connect && this.#state === connectivityState.IDLE) this.#connect();
    return this.#state;
  }

  watchConnectivityState(from: number, deadline: number | Date, changed: (error?: Error) => void): void {
    if (this.#state !== from) {
      process.nextTick(changed);
      return;
    }
    const leftMs = Number(deadline) - this.#process.wallMs(currentWorld().nowMs);
    if (leftMs === Number.POSITIVE_INFINITY) {
      this.#watchers.push({ from, changed, deadline: { cancelled: false } });
      return;
    }
    const watcher = {
      from,
      changed,
      deadline: currentWorld().after(leftMs, this.#process, "watch deadline", () => {
        this.#watchers = this.#watchers.filter((each) => each !== watcher);
        changed(new Error("Deadline passed without connectivity state change"));
      }),
    };
    this.#watchers.push(watcher);
  }

  waitForReady(deadline: number | Date, ready: (error?: Error) => void): void {
    const check = (error?: Error): void => {
      if (error !== undefined) ready(error);
      else if (this.getConnectivityState(true) === connectivityState.READY) ready();
      else if (this.#closed) ready(new Error("The channel has been closed"));
      else this.watchConnectivityState(this.#state, deadline, check);
    };
    check();
  }

  close(): void {
    this.#closed = true;
    this.#connection?.close(this.#process, "the client closed its channel");
    this.#socket?.destroy();
    this.#connection = undefined;
    for (const call of [...this.#calls, ...this.#waiting.splice(0)]) {
      call.finish({ code: grpcStatus.UNAVAILABLE, details: "Channel closed", metadata: new Metadata() });
    }
    this.#become(connectivityState.SHUTDOWN);
  }

  #become(state: number): void {
    if (this.#state === state) return;
    this.#state = state;
    const isOpen = state === connectivityState.CONNECTING || state === connectivityState.READY;
    this.#process.footprint?.handles[isOpen ? "add" : "delete"](this);
    const told = this.#watchers.filter(({ from }) => from !== state);
    this.#watchers = this.#watchers.filter(({ from }) => from === state);
    for (const { changed, deadline } of told) {
      deadline.cancelled = true;
      process.nextTick(changed);
    }
  }

  #connect(): void {
    this.#become(connectivityState.CONNECTING);
    const keepalive = {
      everyMs: this.#option("grpc.keepalive_time_ms", 7_200_000),
      timeoutMs: this.#option("grpc.keepalive_timeout_ms", 20_000),
    };
    const done: Dialled = (connection, problem) => {
      if (this.#closed) {
        connection?.close(this.#process, "not wanted");
        return;
      }
      if (connection === undefined) this.#failed(problem);
      else this.#connected(connection);
    };
    if (this.#dialled === undefined) {
      currentNetwork().dial(this.#process, this.#address, keepalive, done);
      return;
    }
    const endpoint = String(this.#options["grpc.default_authority"]);
    this.#socket = new ClientSocket(endpoint, this.#address, keepalive, done);
    process.nextTick(this.#dialled, this.#socket);
  }

  #failed(problem: string): void {
    this.#become(connectivityState.TRANSIENT_FAILURE);
    const details = `No connection established. Last error: ${problem} (${this.#address})`;
    for (const call of this.#waiting.splice(0)) {
      call.finish({ code: grpcStatus.UNAVAILABLE, details, metadata: new Metadata() });
    }
    currentWorld().after(this.#backoffMs, this.#process, "backoff", () => {
      if (this.#state === connectivityState.TRANSIENT_FAILURE) this.#become(connectivityState.IDLE);
    });
    this.#backoffMs = Math.min(this.#backoffMs * 1.6, this.#option("grpc.max_reconnect_backoff_ms", 120_000));
  }

  #connected(connection: Connection): void {
    this.#connection = connection;
    this.#backoffMs = this.#option("grpc.initial_reconnect_backoff_ms", 1_000);
    const broken = (reason: string): void => {
      if (this.#connection !== connection) return;
      this.#connection = undefined;
      this.#socket?.lost(reason);
      this.#become(connectivityState.IDLE);
      for (const call of [...this.#calls]) {
        call.finish({
          code: grpcStatus.UNAVAILABLE,
          details: `Connection dropped: ${reason}`,
          metadata: new Metadata(),
        });
      }
    };
    connection.handle(this.#process, { broken });
    this.#socket?.once("close", () => broken("the socket was destroyed"));
    this.#become(connectivityState.READY);
    for (const call of this.#waiting.splice(0)) this.#begin(call, connection);
  }

  #begin(call: ClientCall, connection: Connection): void {
    if (call.over) return;
    this.#calls.add(call);
    call.begin(connection);
  }

  #add(call: ClientCall): void {
    const state = this.getConnectivityState(true);
    if (this.#connection !== undefined) this.#begin(call, this.#connection);
    else if (state === connectivityState.CONNECTING) this.#waiting.push(call);
    else {
      const details = `No connection established (${this.#address})`;
      process.nextTick(() =>
        call.finish({ code: grpcStatus.UNAVAILABLE, details, metadata: new Metadata() }),
      );
    }
  }

  #make(
    path: string,
    serialize: Serialize,
    deserialize: Deserialize,
    metadata: unknown,
    options: unknown,
  ): ClientCall {
    const call = new ClientCall(
      this.#process,
      path,
      serialize,
      deserialize,
      this.#started(metadata instanceof Metadata ? metadata : new Metadata()),
      () => this.#calls.delete(call),
    );
    const { deadline } = (options ?? {}) as Options;
    if (deadline !== undefined) {
      call.setDeadline(Number(deadline) - this.#process.wallMs(currentWorld().nowMs));
    }
    this.#add(call);
    return call;
  }

  makeBidiStreamRequest(
    path: string,
    serialize: Serialize,
    deserialize: Deserialize,
    metadata?: unknown,
    options?: unknown,
  ): ClientCall {
    const { footprint } = this.#process;
    if (footprint !== undefined && path.endsWith("SessionService/Connect")) footprint.sessionStreams++;
    return this.#make(path, serialize, deserialize, metadata, options);
  }

  makeServerStreamRequest(
    path: string,
    serialize: Serialize,
    deserialize: Deserialize,
    request: unknown,
    metadata?: unknown,
    options?: unknown,
  ): ClientCall {
    const call = this.#make(path, serialize, deserialize, metadata, options);
    call.write(request);
    call.end();
    return call;
  }

  makeClientStreamRequest(
    path: string,
    serialize: Serialize,
    deserialize: Deserialize,
    metadata: unknown,
    options: unknown,
    callback?: (error: Error | null, response?: unknown) => void,
  ): ClientCall {
    const done = typeof options === "function" ? (options as typeof callback) : callback;
    const call = this.#make(
      path,
      serialize,
      deserialize,
      metadata,
      typeof options === "function" ? {} : options,
    );
    call.answerTo(done);
    return call;
  }

  makeUnaryRequest(
    path: string,
    serialize: Serialize,
    deserialize: Deserialize,
    request: unknown,
    metadata: unknown,
    options: unknown,
    callback?: (error: Error | null, response?: unknown) => void,
  ): ClientCall {
    const given = [metadata, options, callback];
    const done = given.find((each) => typeof each === "function") as typeof callback;
    const call = this.#make(
      path,
      serialize,
      deserialize,
      metadata,
      typeof options === "function" ? {} : options,
    );
    call.answerTo(done);
    call.write(request);
    call.end();
    return call;
  }
}
