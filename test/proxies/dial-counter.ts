import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { mkdtempSync, rmSync, statSync } from "node:fs";
import type { Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** Runs in a node. For each accepted connection, it adds a byte to a file that is named after the port. */
const PROBE = `
import { subscribe } from "node:diagnostics_channel";
import { appendFileSync } from "node:fs";
subscribe("net.server.socket", ({ socket }) =>
  appendFileSync(process.env.DIAL_COUNTS + "/" + socket.server.address()?.port, "."));
`;

/**
 * Counts connections without carrying their traffic. Relays would take CPU time from the clients' thread,
 * and lengthen the round trips that the clients measure.
 */
export class DialCounter implements Disposable {
  readonly #folder = mkdtempSync(join(tmpdir(), "quorate-dials-"));
  readonly #dialled: string[] = [];
  /** The environment of the nodes whose connections are counted. */
  readonly env = {
    NODE_OPTIONS: `${process.env.NODE_OPTIONS ?? ""} --import=data:text/javascript,${encodeURIComponent(PROBE)}`,
    DIAL_COUNTS: this.#folder,
  };
  readonly #onSocket = (message: unknown): void => {
    const { socket } = message as { socket: Socket };
    socket.once("connect", () => this.#dialled.push(`${socket.remoteAddress}:${socket.remotePort}`));
  };

  constructor() {
    subscribe("net.client.socket", this.#onSocket);
  }

  /** The connections that this process has opened to the endpoints. */
  openedTo(endpoints: readonly string[]): number {
    return this.#dialled.filter((endpoint) => endpoints.includes(endpoint)).length;
  }

  /** The connections that the nodes have accepted at the endpoints. */
  acceptedAt(endpoints: readonly string[]): number {
    const files = endpoints.map((endpoint) => join(this.#folder, endpoint.replace(/.*:/, "")));
    return files.reduce((sum, file) => sum + (statSync(file, { throwIfNoEntry: false })?.size ?? 0), 0);
  }

  [Symbol.dispose](): void {
    unsubscribe("net.client.socket", this.#onSocket);
    rmSync(this.#folder, { recursive: true });
  }
}
