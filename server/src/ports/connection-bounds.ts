import { readFileSync } from "node:fs";
import type { Server, Socket } from "node:net";
import type { Logger } from "pino";
import { networkOf } from "../options/addresses.ts";
import { portBounds } from "./bounds.ts";

/** The ports of a node. */
export type PortName = keyof typeof portBounds.connectionsShares;
/** The ports that serve gRPC. */
export type GrpcPortName = Exclude<PortName, "http">;

interface Counts {
  readonly max: number;
  all: number;
  readonly byNetwork: Map<string, number>;
}

/**
 * Limits each port's connections to a share of the process's file descriptors. Otherwise unauthenticated
 * clients could exhaust them and stop the node from writing its log. A single address or IPv6 network may use
 * most of a port's share, but not all of it.
 */
export class ConnectionBounds {
  /** Rejected connections, by port. */
  readonly rejected = new Map<PortName, number>();
  /** Called for each connection to a client port that is within the limits. */
  onClient: (() => void) | undefined;
  readonly #filesMax: number;
  readonly #logger: Logger;
  readonly #counts = new Map<PortName, Counts>();
  #loggedMs = Number.NEGATIVE_INFINITY;

  constructor(logger: Logger, filesMax = openFilesMax()) {
    this.#logger = logger;
    this.#filesMax = filesMax;
  }

  /**
   * Closes a server's connections beyond the limits. Listeners that are added after this see them as
   * destroyed.
   */
  guard(port: PortName, server: Server): void {
    const counts = this.#countsOf(port);
    server.on("connection", (socket: Socket) => {
      const address = socket.remoteAddress ?? "";
      const network = networkOf(address);
      const own = counts.byNetwork.get(network) ?? 0;
      if (counts.all >= counts.max || own >= counts.max * portBounds.connectionsOfAddressShare) {
        socket.destroy();
        this.#reject(port, address, counts.all);
        return;
      }
      if (port === "client") this.onClient?.();
      counts.all += 1;
      counts.byNetwork.set(network, own + 1);
      socket.once("close", () => {
        counts.all -= 1;
        const left = (counts.byNetwork.get(network) ?? 1) - 1;
        if (left === 0) counts.byNetwork.delete(network);
        else counts.byNetwork.set(network, left);
      });
    });
  }

  #countsOf(port: PortName): Counts {
    const known = this.#counts.get(port);
    if (known !== undefined) return known;
    const { connectionsMin, connectionsShares, filesOfNode } = portBounds;
    const left = Math.max(0, this.#filesMax - filesOfNode);
    const ports = Object.keys(connectionsShares).length;
    const least = Math.max(1, Math.min(connectionsMin, Math.floor(left / ports)));
    // Reserve the minimum for each of the other ports, and apply the share to the remainder.
    const shared = Math.max(0, left - (ports - 1) * connectionsMin);
    const max = Math.max(least, Math.floor(shared * connectionsShares[port]));
    const counts = { max, all: 0, byNetwork: new Map<string, number>() };
    this.#counts.set(port, counts);
    this.rejected.set(port, 0);
    return counts;
  }

  #reject(port: PortName, address: string, connections: number): void {
    this.rejected.set(port, (this.rejected.get(port) ?? 0) + 1);
    const nowMs = performance.now();
    if (nowMs - this.#loggedMs < portBounds.connectionsLogIntervalMs) return;
    this.#loggedMs = nowMs;
    this.#logger.warn(
      { port, address, connections },
      "a port is rejecting connections because it has reached its limit",
    );
  }
}

/** Returns the process's open-file limit on Linux, and a typical default elsewhere. */
function openFilesMax(): number {
  try {
    const limits = readFileSync("/proc/self/limits", "utf8");
    return Number(/^Max open files\s+(\d+)/m.exec(limits)?.[1] ?? portBounds.openFilesUsual);
  } catch {
    return portBounds.openFilesUsual;
  }
}
