import { status as grpcStatus, Metadata } from "@grpc/grpc-js";
import { Process } from "../world/process.js";
import type { Random } from "../world/random.js";
import { currentProcess } from "../world/world.js";
import { Connection, type Keepalive } from "./connection.js";
import type { RemoteClientCall, RemoteServerCall } from "./grpc/frames.js";
import { acceptCall, acceptCallsOn } from "./grpc/server.js";
import type { Network } from "./network.js";
import { type Path, SHARED_ADDRESS } from "./paths.js";

/** HAProxy's health checks: their interval in milliseconds, and how many in a row change a node's status. */
const CHECKS = { intervalMs: 1_000, fall: 3, rise: 2 };

type Dialled = (connection: Connection | undefined, problem: string) => void;

/** The proxy of one client host. It runs on that host, so the host's network faults affect it too. */
export class ClientProxy {
  readonly #network: Network;
  readonly #process: Process;
  /** Returns the client address of each node, and whether the node would pass a health check now. */
  readonly #readiness: () => ReadonlyMap<string, boolean>;
  /** For each node, whether it gets new traffic, and how many checks in a row have contradicted that. */
  readonly #statuses = new Map<string, { isUp: boolean; contradictions: number }>();
  #correctSinceMs: number | undefined;

  constructor(network: Network, host: string, random: Random, readiness: () => ReadonlyMap<string, boolean>) {
    this.#network = network;
    this.#readiness = readiness;
    this.#process = new Process(host, random, network.world.nowMs, (error) => {
      throw error;
    });
    this.#check();
  }

  /** Since when the proxy has chosen only nodes that are ready. Call it once in each progress check. */
  correctSinceMs(): number | undefined {
    const readiness = this.#readiness();
    const chosen = this.#choices;
    const isCorrect = chosen.length > 0 && chosen.every((address) => readiness.get(address));
    this.#correctSinceMs = isCorrect ? (this.#correctSinceMs ?? this.#network.world.nowMs) : undefined;
    return this.#correctSinceMs;
  }

  /** Opens a client's HTTP/2 connection. `done` runs in its process once the peer's settings have arrived. */
  dial(path: Path, client: Process, address: string, keepalive: Keepalive, done: Dialled): void {
    const network = this.#network;
    const greet: Dialled = (connection, problem) => {
      if (connection === undefined) return done(undefined, problem);
      connection.handle(client, { broken: (reason) => done(undefined, reason) });
      connection.send(client, "preface", () =>
        connection.send(currentProcess(), "settings", () => done(connection, "")),
      );
    };
    const isShared = address === SHARED_ADDRESS;
    const choose = (): string | undefined => (isShared ? this.#choose() : address);
    if (path === "proxyPorts" || (path === "proxy" && isShared)) {
      greet(this.#terminate(client, keepalive, choose), "");
      return;
    }
    const target = choose();
    if (target !== undefined) network.dial(client, target, keepalive, greet);
    else network.world.after(1, client, "connection refused", () => done(undefined, "connection refused"));
  }

  get #choices(): string[] {
    return [...this.#statuses].flatMap(([address, { isUp }]) => (isUp ? [address] : []));
  }

  #choose(): string | undefined {
    const choices = this.#choices;
    return choices.length === 0 ? undefined : this.#process.random.pick(choices);
  }

  #check(): void {
    for (const [address, isReady] of this.#readiness()) {
      const status = this.#statuses.get(address) ?? { isUp: true, contradictions: 0 };
      this.#statuses.set(address, status);
      status.contradictions = isReady === status.isUp ? 0 : status.contradictions + 1;
      if (status.contradictions < (status.isUp ? CHECKS.fall : CHECKS.rise)) continue;
      status.isUp = isReady;
      status.contradictions = 0;
    }
    this.#network.world.after(CHECKS.intervalMs, undefined, "health checks", () => this.#check());
  }

  #terminate(client: Process, keepalive: Keepalive, choose: () => string | undefined): Connection {
    const connection = new Connection(this.#network, client, this.#process, keepalive, undefined);
    const streams = new Set<() => void>();
    connection.handle(this.#process, {
      broken: () => {
        for (const end of streams) end();
      },
    });
    acceptCallsOn(connection, {
      accept: (_, method, metadata, _host, caller) =>
        this.#relay(connection, choose(), { method, metadata, caller }, streams),
    });
    return connection;
  }

  /**
   * Relays one stream on a connection of its own, which has no pings and no timeout. `streams` gets its end.
   */
  #relay(
    downstream: Connection,
    address: string | undefined,
    { method, metadata, caller }: { method: string; metadata: Metadata; caller: RemoteClientCall },
    streams: Set<() => void>,
  ): RemoteServerCall {
    const proxy = this.#process;
    let upstream: Connection | undefined;
    let call: RemoteServerCall | undefined;
    let isOver = false;
    const unsent: (() => void)[] = [];
    const up = (deliver: () => void): void => {
      if (upstream === undefined) unsent.push(deliver);
      else upstream.send(proxy, `proxied to ${method}`, deliver);
    };
    const down = (deliver: () => void): void => downstream.send(proxy, `proxied from ${method}`, deliver);
    const end = (): void => {
      isOver = true;
      upstream?.close(proxy, "the stream has ended");
      streams.delete(end);
    };
    streams.add(end);
    const relayed: RemoteClientCall = {
      isSlow: false,
      initial: (headers) => down(() => caller.initial(headers)),
      message: (message, taken) => {
        taken();
        down(() => caller.message(message, () => undefined));
      },
      trailers: (status) => {
        down(() => caller.trailers(status));
        end();
      },
    };
    const fail = (details: string): void =>
      relayed.trailers({ code: grpcStatus.UNAVAILABLE, details, metadata: new Metadata() });
    if (address === undefined) fail("no node is ready");
    else
      this.#network.dial(proxy, address, undefined, (connection, problem) => {
        if (isOver) return connection?.close(proxy, "not wanted");
        if (connection === undefined) return fail(problem);
        upstream = connection;
        connection.handle(proxy, { broken: fail });
        up(() => {
          call = acceptCall(connection, method, metadata, proxy.host, relayed);
        });
        for (const deliver of unsent.splice(0)) up(deliver);
      });
    return {
      message: (message) => up(() => call?.message(message)),
      halfClosed: () => up(() => call?.halfClosed()),
      reset: end,
    };
  }
}
