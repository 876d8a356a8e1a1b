import { status as grpcStatus, Metadata } from "@grpc/grpc-js";
import { spend } from "../world/cpu.ts";
import { Process } from "../world/process.ts";
import type { Random } from "../world/random.ts";
import { currentProcess } from "../world/world.ts";
import { Connection } from "./connection.ts";
import type { RemoteClientCall, RemoteServerCall } from "./grpc/frames.ts";
import { acceptCall, acceptCallsOn } from "./grpc/server.ts";
import type { Dialled, Network } from "./network.ts";
import { type Path, SHARED_ADDRESSES } from "./paths.ts";

/**
 * The health checks: their interval in milliseconds, and how many in a row change a node's status. A proxy
 * drops a node as fast as HAProxy, or as slowly as the chart's readiness probe.
 */
const CHECKS = { intervalMs: 1_000, falls: [3, 8], rise: 2 };
/**
 * How a client is sent to failed nodes that the proxy has not dropped yet: often, since they have the fewest
 * connections, but no more times in a row than round robin over five nodes would.
 */
const MISSES = { chance: 0.7, inRowMax: 2 };
/** Milliseconds in which the proxy accepts or refuses a TCP connection. */
const ACCEPT_MS = 0.2;

/** A node that lags passes its health checks, but cannot serve. */
export type Readiness = "ready" | "lagging" | "unready";

/** The proxy of one client host. It runs on that host, so the host's network faults affect it too. */
export class ClientProxy {
  readonly process: Process;
  readonly #network: Network;
  /** Returns the client address of each node, and its current state. */
  readonly #readiness: () => ReadonlyMap<string, Readiness>;
  readonly #fall: number;
  /** For each node, whether it gets new traffic, and how many checks in a row have contradicted that. */
  readonly #statuses = new Map<string, { isUp: boolean; contradictions: number }>();
  /** How many times in a row each client was sent to a failed node. */
  readonly #misses = new WeakMap<Process, number>();
  /** For each node, how many streams could reuse an idle connection. The others need a handshake. */
  readonly #kept = new Map<string, number>();
  #correctSinceMs: number | undefined;

  constructor(
    network: Network,
    host: string,
    random: Random,
    readiness: () => ReadonlyMap<string, Readiness>,
  ) {
    this.#network = network;
    this.#readiness = readiness;
    this.#fall = random.pick(CHECKS.falls);
    this.process = new Process(host, random, network.world.nowMs, (error) => {
      throw error;
    });
    this.#check();
  }

  /** Since when the proxy has chosen only nodes that are ready. Call it once in each progress check. */
  correctSinceMs(): number | undefined {
    const readiness = this.#readiness();
    const chosen = this.#choices;
    const isCorrect = chosen.length > 0 && chosen.every((address) => readiness.get(address) === "ready");
    this.#correctSinceMs = isCorrect ? (this.#correctSinceMs ?? this.#network.world.nowMs) : undefined;
    return this.#correctSinceMs;
  }

  /** The client addresses of all nodes. */
  get nodes(): string[] {
    return [...this.#statuses.keys()];
  }

  /** Opens a client's TCP connection. `done` and `accepted` run in its process. */
  dial(path: Path, client: Process, address: string, done: Dialled, accepted: () => void): void {
    const network = this.#network;
    const answer = (label: string, run: () => void): void =>
      void network.world.after(ACCEPT_MS, client, label, run);
    const isShared = SHARED_ADDRESSES.includes(address);
    const choose = (): string | undefined => (isShared ? this.#choose(client) : address);
    if (path === "proxyPorts" || (path === "proxy" && isShared)) {
      answer("connected", () => done(this.#terminate(client, choose), ""));
      return;
    }
    if (path === "twoBalancers" && isShared) answer("connected", accepted);
    const target = choose();
    if (target !== undefined) network.dial(client, target, undefined, done);
    else answer("connection refused", () => done(undefined, "connection refused"));
  }

  get #choices(): string[] {
    return [...this.#statuses].flatMap(([address, { isUp }]) => (isUp ? [address] : []));
  }

  #reuseOrShakeHands(connection: Connection, address: string, done: () => void): void {
    const kept = this.#keptAt(address);
    if (kept > 0) {
      this.#kept.set(address, kept - 1);
      done();
      return;
    }
    spend("proxyHandshake");
    connection.send(this.process, "handshake", () =>
      this.#network.handshakes.add({
        hasLeft: () => connection.broken,
        done: () => connection.send(currentProcess(), "handshake done", done),
      }),
    );
  }

  #keptAt(address: string): number {
    return this.#kept.get(address) ?? 0;
  }

  #choose(client: Process): string | undefined {
    const { random } = this.process;
    const choices = this.#choices;
    if (choices.length === 0) return undefined;
    const readiness = this.#readiness();
    const fails = (address: string): boolean => readiness.get(address) !== "ready";
    const misses = this.#misses.get(client) ?? 0;
    const isMiss = misses < MISSES.inRowMax && random.chance(MISSES.chance);
    const preferred = choices.filter((address) => fails(address) === isMiss);
    const chosen = random.pick(preferred.length > 0 ? preferred : choices);
    this.#misses.set(client, fails(chosen) ? misses + 1 : 0);
    return chosen;
  }

  #check(): void {
    for (const [address, readiness] of this.#readiness()) {
      const isReady = readiness !== "unready";
      const status = this.#statuses.get(address) ?? { isUp: true, contradictions: 0 };
      this.#statuses.set(address, status);
      status.contradictions = isReady === status.isUp ? 0 : status.contradictions + 1;
      if (status.contradictions < (status.isUp ? this.#fall : CHECKS.rise)) continue;
      status.isUp = isReady;
      status.contradictions = 0;
    }
    this.#network.world.after(CHECKS.intervalMs, undefined, "health checks", () => this.#check());
  }

  #terminate(client: Process, choose: () => string | undefined): Connection {
    const connection = new Connection(this.#network, client, this.process, undefined, undefined);
    const streams = new Set<() => void>();
    connection.handle(this.process, {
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
    const proxy = this.process;
    let opened: Connection | undefined;
    /** Set once the connection can carry the stream. */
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
      opened?.close(proxy, "the stream has ended");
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
        // A completed call leaves its connection for the next.
        if (address !== undefined) this.#kept.set(address, this.#keptAt(address) + 1);
        end();
      },
    };
    const fail = (details: string): void => {
      relayed.trailers({ code: grpcStatus.UNAVAILABLE, details, metadata: new Metadata() });
      // The node's other connections have broken too.
      if (address !== undefined) this.#kept.delete(address);
    };
    if (address === undefined) fail("no node is ready");
    else
      this.#network.dial(proxy, address, undefined, (connection, problem) => {
        if (isOver) return connection?.close(proxy, "not wanted");
        if (connection === undefined) return fail(problem);
        connection.handle(proxy, { broken: fail });
        opened = connection;
        const forward = (): void => {
          upstream = connection;
          up(() => {
            call = acceptCall(connection, method, metadata, proxy.host, relayed);
          });
          for (const deliver of unsent.splice(0)) up(deliver);
        };
        this.#reuseOrShakeHands(connection, address, forward);
      });
    return {
      message: (message) => up(() => call?.message(message)),
      halfClosed: () => up(() => call?.halfClosed()),
      reset: end,
    };
  }
}
