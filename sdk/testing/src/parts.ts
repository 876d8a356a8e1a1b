import { join } from "node:path";
import { connect, type Quorate } from "#sdk";
import { removeFolder } from "./folder.ts";
import { freePorts } from "./ports.ts";
import type { InProcessServer, ServerBundle } from "./server-bundle.ts";
import { TcpProxy } from "./tcp-proxy.ts";

const HEARTBEAT_MS = 20;
const ELECTION_TIMEOUT_MS = 200;
/**
 * The storage limit in bytes. It is small enough for `fillSpace` to be quick, yet ordinary test writes leave
 * a quarter of it free, even with half a second of uncompacted history.
 */
const SPACE_BYTES = 8_388_608;
/** The key that is read to check that the cluster serves requests. It need not exist. */
export const readyPath = "/quorate-testing/ready";

/** The servers of a cluster, and the proxies between them and their clients. */
export class Parts {
  readonly #folder: string;
  proxies: readonly TcpProxy[] = [];
  servers: readonly InProcessServer[] = [];

  constructor(folder: string) {
    this.#folder = folder;
  }

  /** Starts the servers, and resolves once they serve, with a client that bypasses the proxies. */
  async start(bundle: ServerBundle, nodes: number): Promise<Quorate> {
    const ports = await freePorts(3 * nodes);
    const address = (node: number, purpose: 0 | 1 | 2): string => `127.0.0.1:${ports[3 * node + purpose]}`;
    const numbers = Array.from({ length: nodes }, (_, node) => node);
    this.proxies = await Promise.all(numbers.map((node) => TcpProxy.open(ports[3 * node] ?? 0)));
    const initialCluster = numbers.map((node) => `n${node + 1}=${address(node, 1)}`).join(",");
    const started = await Promise.allSettled(
      numbers.map((node) =>
        bundle.startInProcess(
          {
            name: `n${node + 1}`,
            "data-dir": join(this.#folder, `n${node + 1}`),
            "client-listen": address(node, 0),
            "peer-listen": address(node, 1),
            "http-listen": address(node, 2),
            "client-advertise": `127.0.0.1:${this.proxies[node]?.port}`,
            "initial-cluster": initialCluster,
            "cluster-token": this.#folder,
            "heartbeat-ms": String(HEARTBEAT_MS),
            "election-timeout-ms": String(ELECTION_TIMEOUT_MS),
            "space-bytes-max": String(SPACE_BYTES),
            "disk-space-min-bytes": "0",
            "log-format": "json",
          },
          (error) => {
            throw error;
          },
        ),
      ),
    );
    this.servers = started.flatMap((each) => (each.status === "fulfilled" ? [each.value] : []));
    for (const each of started) if (each.status === "rejected") throw each.reason;
    const operator = await connect(
      numbers.map((node) => address(node, 0)),
      { session: false, followLeader: false },
    );
    // A successful read shows that the cluster has formed and has a leader.
    await operator.get(readyPath);
    return operator;
  }

  /** Stops the servers and removes their files. Never rejects. */
  async stop(): Promise<void> {
    for (const proxy of this.proxies) proxy.close();
    await Promise.allSettled(this.servers.map((server) => server.stop()));
    await removeFolder(this.#folder);
  }
}
