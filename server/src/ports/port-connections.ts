import type { Socket } from "node:net";
import { type Server, ServerCredentials } from "@grpc/grpc-js";
import { destroyWhenDead } from "../transport/dead-connections.js";
import type { ExtraProtocol } from "../transport/port.js";
import { destroyWhenStalled } from "../transport/stall-timeout.js";
import { setClientAddress } from "./authority/repaired-connection.js";
import { portBounds } from "./bounds.js";
import { releaseWhenClosed } from "./closed-streams.js";
import type { GrpcPortName } from "./connection-bounds.js";
import { MixedConnections } from "./mixed-connections.js";
import { PeerConnections } from "./peer-connections.js";
import { eachSession } from "./sessions.js";
import { Windows } from "./windows.js";

/** Receives a port's connections, after the TLS handshake if TLS is enabled. */
export interface PortConnections {
  add(socket: Socket): void;
  /** Closes the connections that have not been dispatched yet. */
  close(): void;
}

/** Dispatches connections to a gRPC server, or to the port's other protocol. */
export function portConnections(name: GrpcPortName, server: Server, extra?: ExtraProtocol): PortConnections {
  const { injectConnection } = server.createConnectionInjector(ServerCredentials.createInsecure());
  const windows = new Windows(portBounds.windows[name]);
  eachSession(server, (session) => windows.add(session));
  if (name === "client") {
    eachSession(server, destroyWhenDead);
    eachSession(server, (session) =>
      session.prependListener("stream", destroyWhenStalled).on("stream", releaseWhenClosed),
    );
  }
  if (extra === undefined) return { add: injectConnection, close: () => undefined };
  if ("frames" in extra) return new PeerConnections(injectConnection, extra.frames);
  eachSession(server, setClientAddress);
  return new MixedConnections(injectConnection, extra.http);
}
