import { EventEmitter } from "node:events";

export { STATUS_CODES } from "node:http";

/** Replaces node:http's server: it gets no requests in a simulation. */
export class Server extends EventEmitter {
  requestTimeout = 0;
  headersTimeout = 0;

  listen(): this {
    process.nextTick(() => this.emit("listening"));
    return this;
  }

  close(): this {
    return this;
  }

  closeAllConnections(): void {}
}

export function createServer(): Server {
  return new Server();
}
