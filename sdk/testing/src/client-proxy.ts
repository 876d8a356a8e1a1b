import { once } from "node:events";
import { connect, createServer, type Server, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";

/** The proxy that a test's clients connect to. It forwards traffic to a server and injects faults. */
export class ClientProxy {
  readonly #server: Server;
  readonly #targetPort: number;
  readonly #sockets = new Set<Socket>();
  /** Added latency in milliseconds, each way. */
  delayMs = 0;
  /** Whether everything that the server sends is lost. */
  losing = false;
  #refusing = false;

  private constructor(targetPort: number) {
    this.#targetPort = targetPort;
    this.#server = createServer((client) => this.#serve(client));
  }

  /** Listens on any free port of this machine. */
  static async start(targetPort: number): Promise<ClientProxy> {
    const proxy = new ClientProxy(targetPort);
    proxy.#server.listen(0, "127.0.0.1");
    await once(proxy.#server, "listening");
    return proxy;
  }

  get port(): number {
    const address = this.#server.address();
    return typeof address === "object" && address !== null ? address.port : 0;
  }

  /** Closes all connections. */
  drop(): void {
    for (const socket of [...this.#sockets]) socket.destroy();
  }

  /** Whether new connections are closed immediately. */
  get refusing(): boolean {
    return this.#refusing;
  }

  set refusing(refusing: boolean) {
    this.#refusing = refusing;
    if (refusing) this.drop();
  }

  close(): void {
    this.#server.close();
    this.drop();
  }

  #serve(client: Socket): void {
    if (this.#refusing) {
      client.destroy();
      return;
    }
    const server = connect(this.#targetPort, "127.0.0.1");
    for (const [from, to] of [
      [client, server],
      [server, client],
    ] as const) {
      from.setNoDelay(true);
      this.#sockets.add(from);
      from.on("error", () => undefined);
      from.on("close", () => {
        this.#sockets.delete(from);
        to.destroy();
      });
      let before = Promise.resolve();
      from.on("data", (data) => {
        if (from === server && this.losing) return;
        const delayed = this.delayMs === 0 ? undefined : sleep(this.delayMs);
        // After all earlier data, even if that has a longer delay: a connection never changes the order.
        before = before.then(() => delayed).then(() => void to.write(data));
      });
    }
  }
}
