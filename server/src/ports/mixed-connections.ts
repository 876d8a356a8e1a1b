import type { Server as HttpServer } from "node:http";
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import { destroyWhenStalled } from "../transport/stall-timeout.ts";
import { awaitRequest } from "./authority/first-request.ts";
import { PREFACE } from "./authority/frames.ts";
import { portBounds } from "./bounds.ts";

/**
 * Routes connections by their first bytes: HTTP/2 to `grpc`, anything else to `http`. This lets one port
 * serve both, with or without TLS. A client that sends nothing is disconnected after a timeout.
 */
export class MixedConnections {
  readonly #grpc: (connection: Duplex) => void;
  readonly #http: HttpServer;
  /** Connections that have not been dispatched yet. */
  readonly #waiting = new Set<Socket>();

  constructor(grpc: (connection: Duplex) => void, http: HttpServer) {
    this.#grpc = grpc;
    this.#http = http;
  }

  add(socket: Socket): void {
    const silent = setTimeout(() => socket.destroy(), portBounds.firstBytesMs);
    const fail = (): void => {
      socket.destroy();
    };
    const forget = (): void => {
      clearTimeout(silent);
      this.#waiting.delete(socket);
    };
    const pass = (): void => {
      forget();
      socket.off("error", fail);
    };
    let read = Buffer.alloc(0);
    const look = (): void => {
      const bytes = socket.read() as Buffer | null;
      if (bytes === null) return;
      read = Buffer.concat([read, bytes]);
      const compared = Math.min(read.length, PREFACE.length);
      const isPreface = read.compare(PREFACE, 0, compared, 0, compared) === 0;
      // A network may deliver the preface in parts.
      if (isPreface && compared < PREFACE.length) return;
      socket.off("readable", look);
      if (isPreface) {
        clearTimeout(silent);
        awaitRequest(socket, read, (connection) => {
          pass();
          this.#grpc(connection);
        });
      } else {
        pass();
        socket.unshift(read);
        destroyWhenStalled(socket);
        this.#http.emit("connection", socket);
        socket.resume();
      }
    };
    this.#waiting.add(socket);
    socket.on("readable", look);
    socket.on("error", fail);
    socket.once("close", forget);
  }

  close(): void {
    for (const socket of this.#waiting) socket.destroy();
  }
}
