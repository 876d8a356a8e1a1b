import { readFileSync } from "node:fs";
import type { Server, Socket } from "node:net";
import type { Logger } from "pino";
import { bounds } from "../bounds.js";
import { networkOf } from "../options/addresses.js";

/** The ports of a node. */
export type PortName = keyof typeof bounds.connectionsShares;
/** The ports that serve gRPC. */
export type GrpcPortName = Exclude<PortName, "http">;

interface Counts {
  readonly max: number;
  all: number;
  readonly byNetwork: Map<string, number>;
}

/**
 * Limits the connections of each port to a share of the files that the process may have open. Otherwise
 * anybody who can reach a port could stop the node, without even authenticating: it cannot write its log
 * without files. One address, or IPv6 network, may have most of a port's share, but leaves the rest to
 * others.
 */
export class ConnectionBounds {
  /** Refused connections, by port. */
  readonly refused = new Map<PortName, number>();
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
      if (counts.all >= counts.max || own >= counts.max * bounds.connectionsOfAddressShare) {
        socket.destroy();
        this.#refuse(port, address, counts.all);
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
    const { connectionsMin, connectionsShares, filesOfNode } = bounds;
    const left = Math.max(0, this.#filesMax - filesOfNode);
    const ports = Object.keys(connectionsShares).length;
    const least = Math.max(1, Math.min(connectionsMin, Math.floor(left / ports)));
    // Shares apply to what remains after the minimum of the other ports.
    const shared = Math.max(0, left - (ports - 1) * connectionsMin);
    const max = Math.max(least, Math.floor(shared * connectionsShares[port]));
    const counts = { max, all: 0, byNetwork: new Map<string, number>() };
    this.#counts.set(port, counts);
    this.refused.set(port, 0);
    return counts;
  }

  #refuse(port: PortName, address: string, connections: number): void {
    this.refused.set(port, (this.refused.get(port) ?? 0) + 1);
    const nowMs = performance.now();
    if (nowMs - this.#loggedMs < bounds.connectionsLogIntervalMs) return;
    this.#loggedMs = nowMs;
    this.#logger.warn(
      { port, address, connections },
      "a port is rejecting connections because it has reached its limit",
    );
  }
}

/** How many files this process may have open, as Linux reports it; elsewhere the usual limit. */
function openFilesMax(): number {
  try {
    const limits = readFileSync("/proc/self/limits", "utf8");
    return Number(/^Max open files\s+(\d+)/m.exec(limits)?.[1] ?? bounds.openFilesUsual);
  } catch {
    return bounds.openFilesUsual;
  }
}
