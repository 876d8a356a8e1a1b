import type { Server as HttpServer } from "node:http";
import type { Socket } from "node:net";
import type { Server } from "@grpc/grpc-js";
import type { Dialling } from "./dialling.ts";

/** What a port serves besides gRPC. */
export type ExtraProtocol =
  /** For clients that do not speak HTTP/2. */
  | { readonly http: HttpServer }
  /** Receives the connections of peers that send frames, paused and unread. */
  | { readonly frames: (socket: Socket) => void };

/** A listening port, and the settings for dialling the corresponding port on other nodes. */
export interface Port {
  /** Serves a gRPC server at this host and port. Rejects if it cannot listen there. */
  listen(server: Server, host: string, port: number, extra?: ExtraProtocol): Promise<void>;
  readonly dialling: Dialling;
  /** Accepts no more connections until the next `listen`. Existing ones belong to the gRPC server. */
  close(): void;
}
