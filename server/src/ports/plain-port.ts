import { connect, createServer, type Server as NetServer } from "node:net";
import type { Server } from "@grpc/grpc-js";
import { hostAndPort } from "#common/address";
import { type Dialling, plainDialling } from "../transport/dialling.ts";
import type { ExtraProtocol, Port } from "../transport/port.ts";
import type { ConnectionBounds, GrpcPortName } from "./connection-bounds.ts";
import { listenAt } from "./listening.ts";
import { lookupOf } from "./name-lookup.ts";
import { type PortConnections, portConnections } from "./port-connections.ts";

/** A port without TLS. */
export class PlainPort implements Port {
  readonly dialling: Dialling = (address, target = address) => {
    const at = hostAndPort(target);
    return {
      ...plainDialling(address),
      lookup: lookupOf(address),
      connect: at && (() => connect({ ...at, noDelay: true })),
    };
  };
  readonly #name: GrpcPortName;
  readonly #connections: ConnectionBounds;
  readonly #servers: NetServer[] = [];
  readonly #taken: PortConnections[] = [];

  constructor(name: GrpcPortName, connections: ConnectionBounds) {
    this.#name = name;
    this.#connections = connections;
  }

  async listen(server: Server, host: string, port: number, extra?: ExtraProtocol): Promise<void> {
    const taken = portConnections(this.#name, server, extra);
    this.#taken.push(taken);
    const listening = await listenAt(host, port, () => {
      const listener = createServer({ noDelay: true });
      this.#connections.guard(this.#name, listener);
      return listener.on("connection", (socket) => {
        if (!socket.destroyed) taken.add(socket);
      });
    });
    this.#servers.push(...listening);
  }

  close(): void {
    for (const server of this.#servers.splice(0)) server.close();
    for (const taken of this.#taken.splice(0)) taken.close();
  }
}
