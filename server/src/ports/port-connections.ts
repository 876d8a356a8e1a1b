import type { Socket } from "node:net";
import { type Server, ServerCredentials } from "@grpc/grpc-js";
import { destroyWhenDead } from "../transport/dead-connections.ts";
import type { ExtraProtocol } from "../transport/port.ts";
import { destroyWhenStalled } from "../transport/stall-timeout.ts";
import { setClientAddress } from "./authority/repaired-connection.ts";
import { portBounds } from "./bounds.ts";
import { releaseWhenClosed } from "./closed-streams.ts";
import type { GrpcPortName } from "./connection-bounds.ts";
import { MixedConnections } from "./mixed-connections.ts";
import { PeerConnections } from "./peer-connections.ts";
import { eachSession } from "./sessions.ts";
import { Windows } from "./windows.ts";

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
