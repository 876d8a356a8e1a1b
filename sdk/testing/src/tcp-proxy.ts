import { once } from "node:events";
import { connect, createServer, type Server, type Socket } from "node:net";
import { DelayLine } from "./delay-line.ts";

/** A direction within a connection: from the dialing side to the dialed one, or back. */
export type Direction = "outbound" | "inbound";

/** Identifies one direction of one connection. The same object is passed with each of its chunks. */
export interface Flow {
  readonly direction: Direction;
}

/** A network fault, applied to each chunk in transit. */
export interface Disturbance {
  /** The latency of the next chunk in milliseconds; chunks stay in order. By default none. */
  readonly latencyMs?: () => number;
  /**
   * Transforms a chunk before delivery. Return an empty buffer to drop it. By default chunks are unchanged.
   */
  readonly alter?: (bytes: Buffer, flow: Flow) => Buffer;
}

interface Connection {
  readonly dialer: Socket;
  /** The connection to the target. It is not opened while outbound traffic is held. */
  target: Socket | undefined;
  /** The bytes in transit in each direction; undefined while there is no target. */
  lines: Readonly<Record<Direction, DelayLine>> | undefined;
}

/**
 * A TCP proxy for one link. While a direction is held, its data and any close are buffered and then delivered
 * on release, as with TCP across a partition. Holds are reference-counted, so faults may overlap.
 */
export class TcpProxy implements Disposable {
  /** Whether new connections are closed at once. */
  refusing = false;
  /** The number of connections accepted so far. */
  accepted = 0;
  readonly #server: Server;
  readonly #targetPort: number;
  readonly #connections = new Set<Connection>();
  readonly #holds: Record<Direction, number> = { outbound: 0, inbound: 0 };
  readonly #disturbances = new Set<Disturbance>();

  private constructor(server: Server, targetPort: number) {
    this.#server = server;
    this.#targetPort = targetPort;
    server.on("connection", (dialer) => this.#accept(dialer));
  }

  /** Listens on a free local port and forwards to the target port. */
  static async open(targetPort: number): Promise<TcpProxy> {
    // Allow half-open connections, so that each side can close independently.
    const server = createServer({ allowHalfOpen: true });
    const proxy = new TcpProxy(server, targetPort);
    server.listen(0, "127.0.0.1");
    await once(server, "listening");
    return proxy;
  }

  /** The proxy's address, as host:port. */
  get address(): string {
    return `127.0.0.1:${this.port}`;
  }

  /** The port that the proxy listens on. */
  get port(): number {
    const address = this.#server.address();
    if (address === null || typeof address === "string") throw new Error("the proxy does not listen");
    return address.port;
  }

  /** Stops the flow in one direction until `release`. */
  hold(direction: Direction): void {
    this.#holds[direction] += 1;
    for (const { dialer, target } of this.#connections) {
      (direction === "outbound" ? dialer : target)?.pause();
    }
  }

  /** Undoes one call of `hold`. Traffic resumes when no holds remain. */
  release(direction: Direction): void {
    if (this.#holds[direction] === 0) throw new Error(`release of a link that is not held ${direction}`);
    this.#holds[direction] -= 1;
    if (this.#holds[direction] > 0) return;
    for (const connection of this.#connections) {
      if (direction === "inbound") connection.target?.resume();
      else if (connection.target === undefined) this.#dial(connection);
      else connection.dialer.resume();
      this.#propagateClose(connection);
    }
  }

  /**
   * Applies a fault to all traffic in both directions. Returns a function that removes it; bytes already in
   * transit keep their latency.
   */
  disturb(disturbance: Disturbance): () => void {
    // A copy, so that the same disturbance can be added twice.
    const own = { ...disturbance };
    this.#disturbances.add(own);
    return () => this.#disturbances.delete(own);
  }

  /** Resets every connection. */
  sever(): void {
    for (const { dialer, target } of this.#connections) {
      dialer.resetAndDestroy();
      target?.resetAndDestroy();
    }
    this.#connections.clear();
  }

  /** Closes every connection; bytes in transit are lost. */
  drop(): void {
    for (const { dialer, target } of this.#connections) {
      dialer.destroy();
      target?.destroy();
    }
    this.#connections.clear();
  }

  /** Stops listening and closes every connection. */
  close(): void {
    this.#server.close();
    this.drop();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  #accept(dialer: Socket): void {
    if (this.refusing) {
      dialer.destroy();
      return;
    }
    this.accepted += 1;
    dialer.setNoDelay(true);
    dialer.pause();
    const connection: Connection = { dialer, target: undefined, lines: undefined };
    this.#connections.add(connection);
    dialer.on("error", () => undefined);
    dialer.on("close", () => this.#propagateClose(connection));
    if (this.#holds.outbound === 0) this.#dial(connection);
  }

  #dial(connection: Connection): void {
    const { dialer } = connection;
    const target = connect({ port: this.#targetPort, host: "127.0.0.1", allowHalfOpen: true });
    target.setNoDelay(true);
    connection.target = target;
    target.on("error", () => undefined);
    target.on("close", () => this.#propagateClose(connection));
    connection.lines = {
      outbound: this.#pump(connection, dialer, target, "outbound"),
      inbound: this.#pump(connection, target, dialer, "inbound"),
    };
  }

  #pump(connection: Connection, from: Socket, to: Socket, direction: Direction): DelayLine {
    const flow: Flow = { direction };
    let hasEnded = false;
    const line = new DelayLine(to, () => {
      if (this.#holds[direction] === 0) from.resume();
      if (hasEnded && line.isEmpty) to.end();
      this.#propagateClose(connection);
    });
    from.on("data", (chunk: Buffer) => {
      let bytes = chunk;
      let latencyMs = 0;
      for (const disturbance of this.#disturbances) {
        bytes = disturbance.alter?.(bytes, flow) ?? bytes;
        latencyMs += disturbance.latencyMs?.() ?? 0;
      }
      if (!line.send(bytes, latencyMs)) from.pause();
    });
    from.on("end", () => {
      hasEnded = true;
      if (line.isEmpty) to.end();
    });
    if (this.#holds[direction] === 0) from.resume();
    else from.pause();
    return line;
  }

  /** Forwards a close to the other side after all earlier data, unless that direction is held. */
  #propagateClose(connection: Connection): void {
    const { dialer, target, lines } = connection;
    const mayPass = (direction: Direction): boolean =>
      this.#holds[direction] === 0 && lines?.[direction].isEmpty !== false;
    if (dialer.destroyed && mayPass("outbound")) target?.destroy();
    if (target?.destroyed === true && mayPass("inbound")) dialer.destroy();
    if (dialer.destroyed && (target === undefined || target.destroyed)) this.#connections.delete(connection);
  }
}
