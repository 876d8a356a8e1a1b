import type { Socket } from "node:net";
import { PREFACE } from "../transport/frames/frames.ts";
import { portBounds } from "./bounds.ts";

/**
 * Routes peer connections by their first byte: the framed protocol to `frames`, anything else to `grpc`. A
 * caller that sends nothing is disconnected after a timeout.
 */
export class PeerConnections {
  readonly #grpc: (socket: Socket) => void;
  readonly #frames: (socket: Socket) => void;
  /** Connections that have not been dispatched yet. */
  readonly #waiting = new Set<Socket>();

  constructor(grpc: (socket: Socket) => void, frames: (socket: Socket) => void) {
    this.#grpc = grpc;
    this.#frames = frames;
  }

  add(socket: Socket): void {
    const silent = setTimeout(() => socket.destroy(), portBounds.firstBytesMs);
    const forget = (): void => {
      clearTimeout(silent);
      this.#waiting.delete(socket);
    };
    this.#waiting.add(socket);
    // Errors are handled by the "close" event that follows.
    socket.on("error", () => undefined);
    socket.once("close", forget);
    socket.once("data", (bytes: Buffer) => {
      forget();
      socket.pause();
      socket.unshift(bytes);
      if (bytes[0] === PREFACE[0]) this.#frames(socket);
      else this.#grpc(socket);
    });
  }

  close(): void {
    for (const socket of this.#waiting) socket.destroy();
  }
}
