import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";
import { onTestFinished } from "vitest";
import { unusedPort } from "../../test/free-ports.ts";
import type { ScriptedNode } from "./scripted-node.ts";

/** A network path to a scripted node, which lasts until the end of the test. */
export class FakeLink {
  endpoint = "";
  /** The one-way delay. */
  delayMs = 0;
  /** The bandwidth towards the client. */
  downloadBytesPerMs = Number.POSITIVE_INFINITY;
  /** The number of connections accepted so far. */
  connections = 0;
  closed = 0;
  /** How long a new connection delivers nothing to the client, as with a busy node. */
  handshakeMs = 0;
  readonly #flows = new Set<{ isForgotten: boolean }>();
  /** While the link is dark, the deliveries that it holds back. */
  #held: (() => void)[] | undefined;

  static async to(node: ScriptedNode, delayMs = 0): Promise<FakeLink> {
    const link = Object.assign(new FakeLink(), { delayMs });
    const sockets: Socket[] = [];
    const port = await unusedPort();
    const server = createServer({ noDelay: true }, (client) => {
      const upstream = connect({ port: node.port, host: "127.0.0.1", noDelay: true });
      sockets.push(client, upstream);
      link.#join(client, upstream);
    }).listen(port, "127.0.0.1");
    await once(server, "listening");
    link.endpoint = `127.0.0.1:${port}`;
    const onDial = (message: unknown): void => link.#delayHandshake((message as { socket: Socket }).socket);
    if (delayMs > 0) subscribe("net.client.socket", onDial);
    onTestFinished(() => {
      unsubscribe("net.client.socket", onDial);
      for (const socket of sockets) socket.destroy();
      server.close();
    });
    return link;
  }

  /** Holds back all data without closing a connection, like a partition or a frozen node. */
  darken(): void {
    this.#held ??= [];
  }

  heal(): void {
    for (const deliver of this.#held?.splice(0) ?? []) deliver();
    this.#held = undefined;
  }

  /** Drops the data of the open connections, like a NAT that has lost its table. New connections work. */
  forget(): void {
    for (const flow of this.#flows) flow.isForgotten = true;
  }

  /** The kernel completes a TCP handshake on loopback at once, so the socket's event is delayed instead. */
  #delayHandshake(socket: Socket): void {
    const emit: (event: string, ...args: unknown[]) => boolean = socket.emit.bind(socket);
    socket.emit = (event: string, ...args: unknown[]) => {
      if (event !== "connect" || !this.endpoint.endsWith(`:${socket.remotePort}`))
        return emit(event, ...args);
      setTimeout(() => socket.destroyed || emit(event), 2 * this.delayMs);
      return true;
    };
  }

  #join(client: Socket, upstream: Socket): void {
    this.connections += 1;
    client.on("close", () => this.closed++);
    if (this.handshakeMs > 0) {
      upstream.pause();
      setTimeout(() => upstream.resume(), this.handshakeMs);
    }
    const flow = { isForgotten: false };
    this.#flows.add(flow);
    const pass = (deliver: () => void): void => {
      if (flow.isForgotten) return;
      if (this.#held !== undefined) this.#held.push(() => flow.isForgotten || deliver());
      else if (this.delayMs === 0) deliver();
      else setTimeout(deliver, this.delayMs);
    };
    for (const [from, to] of [
      [client, upstream],
      [upstream, client],
    ] as const) {
      from.on("error", () => undefined);
      from.on("data", (bytes) => {
        pass(() => to.write(bytes));
        const busyMs = to === client ? bytes.length / this.downloadBytesPerMs : 0;
        if (busyMs < 1) return;
        from.pause();
        setTimeout(() => from.resume(), busyMs);
      });
      from.on("close", () => pass(() => to.destroy()));
    }
  }
}
