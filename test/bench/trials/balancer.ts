import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";
import { pipeline } from "node:stream";
import { unusedPort } from "../../free-ports.ts";

/** One address for all nodes of any system. It forwards TCP round-robin, and skips nodes that refuse. */
export class Balancer implements Disposable {
  /** The number of connections that have reached a node. */
  forwarded = 0;
  readonly address: string;
  readonly #ports: readonly number[];
  #next = 0;
  readonly #server = createServer({ noDelay: true }, (client) => {
    client.on("error", () => undefined);
    const first = this.#next++ % this.#ports.length;
    void this.#forward(client, [...this.#ports.slice(first), ...this.#ports.slice(0, first)]);
  });

  private constructor(address: string, ports: readonly number[]) {
    this.address = address;
    this.#ports = ports;
  }

  /** Listens on a free port, and forwards to these local ports. */
  static async open(ports: readonly number[]): Promise<Balancer> {
    const port = await unusedPort();
    const balancer = new Balancer(`127.0.0.1:${port}`, ports);
    await once(balancer.#server.listen(port, "127.0.0.1"), "listening");
    return balancer;
  }

  async #forward(client: Socket, ports: readonly number[]): Promise<void> {
    for (const port of ports) {
      const node = connect({ host: "127.0.0.1", port, noDelay: true });
      if (!(await once(node, "connect").catch(() => false))) continue;
      this.forwarded += 1;
      pipeline(client, node, client, () => node.destroy());
      return;
    }
    client.destroy();
  }

  [Symbol.dispose](): void {
    this.#server.close();
  }
}
