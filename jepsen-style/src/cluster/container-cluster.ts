import { mkdirSync } from "node:fs";
import { join } from "node:path";
import type { NodePorts } from "#common/launcher/node-ports";
import { connect } from "#sdk";
import type { Random } from "../random/seeded-random.ts";
import { ContainerFactory, type ContainerOptions } from "./container-factory.ts";
import { drawPorts, endpointAt } from "./node-ports.ts";
import type { ServerProcess } from "./server-process.ts";
import { type Newcomer, StartedCluster, type StartedParts } from "./started-cluster.ts";

/** Options for starting a cluster of containers. */
export interface ContainerClusterOptions {
  /** How many nodes: 3 or 5. */
  readonly nodes: number;
  readonly containers: ContainerOptions;
  /** The directory for logs. The nodes' data is copied there when the cluster is closed. */
  readonly directory: string;
  /** The source of randomness for ports. */
  readonly random: Random;
  /** The name of a bug to inject into the servers through QUORATE_UNSAFE_TEST. */
  readonly unsafeTest?: string;
}

/**
 * A cluster of containers from one image. Nodes talk over their own network; clients reach them at ports of
 * this machine.
 */
export class ContainerCluster extends StartedCluster {
  readonly #factory: ContainerFactory;

  private constructor(parts: StartedParts, factory: ContainerFactory) {
    super(parts);
    this.#factory = factory;
  }

  /** Starts the containers; use `waitUntilReady` before the first request. */
  static async start(options: ContainerClusterOptions): Promise<ContainerCluster> {
    const { nodes, containers, directory, random, unsafeTest } = options;
    const names = Array.from({ length: nodes }, (_, index) => `n${index + 1}`);
    mkdirSync(join(directory, "logs"), { recursive: true });
    const factory = await ContainerFactory.open({ ...containers, directory, unsafeTest });
    try {
      const ports = await drawPorts(names, random);
      const members = names.map((name) => `${name}=${factory.addressOf(name)}:7401`).join(",");
      const servers: ServerProcess[] = [];
      for (const [name, own] of ports) {
        servers.push(await factory.make(name, own, ["--initial-cluster", members, "--insecure"]));
      }
      for (const server of servers) server.start();
      const observer = await connect([...ports.values()].map(endpointAt), { session: false });
      const nobody = { credentials: {}, administrator: {} };
      return new ContainerCluster({ servers, ports, random, observer, ...nobody }, factory);
    } catch (error) {
      await factory.removeAll();
      throw error;
    }
  }

  endpointOf(name: string): string {
    return this.directEndpointOf(name);
  }

  /**
   * Isolates each of these nodes from all other nodes, but not from clients. Returns a function that heals
   * the partition.
   */
  async isolate(names: readonly string[]): Promise<() => Promise<void>> {
    const containers = names.map((name) => this.#factory.container(name));
    await Promise.all(containers.map((container) => container.disconnect()));
    return async () => {
      await Promise.all(containers.map((container) => container.connect()));
    };
  }

  protected async makeNewcomer(name: string, ports: NodePorts): Promise<Newcomer> {
    const endpoints = this.names.map((other) => `${this.#factory.addressOf(other)}:7400`).join(",");
    return {
      server: await this.#factory.make(name, ports, ["--join", endpoints]),
      peerAddress: `${this.#factory.addressOf(name)}:7401`,
    };
  }

  /** Stops every server, keeps its data, and removes the containers. */
  override async close(): Promise<void> {
    try {
      await super.close();
      for (const name of this.names) await this.#factory.keepData(name);
    } finally {
      await this.#factory.removeAll();
    }
  }
}
