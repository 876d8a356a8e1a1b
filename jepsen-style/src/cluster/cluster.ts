import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { listenFlags, type NodePorts } from "#common/launcher/node-ports";
import { connect } from "#sdk";
import type { Api } from "../apis/api.ts";
import type { Random } from "../random/seeded-random.ts";
import { Network, zoneOf } from "./network.ts";
import { drawPorts, endpointAt } from "./node-ports.ts";
import { Certificates, enableAuthentication } from "./security.ts";
import { ServerFactory } from "./server-factory.ts";
import type { ServerProcess } from "./server-process.ts";
import { type Newcomer, StartedCluster, type StartedParts } from "./started-cluster.ts";
import { UnsyncedWrites } from "./unsynced-writes.ts";
import { WallClocks } from "./wall-clocks.ts";

/** Options for starting a cluster. */
export interface ClusterOptions {
  /** How many nodes: 3 or 5. */
  readonly nodes: number;
  /** Directory for data and logs. */
  readonly directory: string;
  /** The source of randomness for ports. */
  readonly random: Random;
  /** The name of a bug to inject into the servers through QUORATE_UNSAFE_TEST. */
  readonly unsafeTest?: string;
  /** Path of the server program, such as another version; by default the installed one. */
  readonly program?: string;
  /** Whether the servers' wall clocks can be set; default no. */
  readonly setsClocks?: boolean;
  /** Whether servers can lose unsynced writes; default no. */
  readonly losesPower?: boolean;
  /** Whether to use mutual TLS, and tokens for clients; default no. */
  readonly secure?: boolean;
  /** Whether the initial nodes serve the etcd API; default no. */
  readonly servesEtcd?: boolean;
  /** The round trip between three zones, in milliseconds; default 0, for no zones. */
  readonly zoneRoundTripMs?: number;
}

/** The components of a cluster. */
interface ClusterParts extends StartedParts {
  readonly network: Network;
  readonly factory: ServerFactory;
  readonly clocks: WallClocks | undefined;
  readonly unsynced: UnsyncedWrites | undefined;
  readonly certificates: Certificates | undefined;
}

/** A cluster of real server processes behind proxies. */
export class Cluster extends StartedCluster {
  /** The proxies of all connections, through which network faults are injected. */
  readonly network: Network;
  /** The servers' wall clocks; undefined if they cannot be set. */
  readonly clocks: WallClocks | undefined;
  /** The servers' unsynced writes; undefined if not recorded. */
  readonly unsynced: UnsyncedWrites | undefined;
  /** Issues the nodes' certificates; undefined if they have none. */
  readonly certificates: Certificates | undefined;
  readonly #factory: ServerFactory;

  private constructor(parts: ClusterParts) {
    super(parts);
    this.network = parts.network;
    this.clocks = parts.clocks;
    this.unsynced = parts.unsynced;
    this.certificates = parts.certificates;
    this.#factory = parts.factory;
  }

  /** Starts the servers; use `waitUntilReady` before the first request. */
  static async start(options: ClusterOptions): Promise<Cluster> {
    const { directory, random, unsafeTest, program, zoneRoundTripMs = 0 } = options;
    const { setsClocks = false, losesPower = false, secure = false, servesEtcd = false } = options;
    const names = Array.from({ length: options.nodes }, (_, index) => `n${index + 1}`);
    for (const part of ["data", "logs"]) mkdirSync(join(directory, part), { recursive: true });
    const clocks = setsClocks ? new WallClocks(directory) : undefined;
    const unsynced = losesPower ? new UnsyncedWrites(join(directory, "unsynced")) : undefined;
    const certificates = secure ? await Certificates.make(join(directory, "certificates")) : undefined;
    const factory = new ServerFactory({ directory, unsafeTest, program, clocks, unsynced, certificates });

    const ports = await drawPorts(names, random);
    const network = await Network.open(
      new Map([...ports].map(([name, { peer }]) => [name, peer])),
      new Map([...ports].map(([name, { client }]) => [name, client])),
      new Map(servesEtcd ? [...ports].map(([name, { etcd }]) => [name, etcd]) : []),
      zoneRoundTripMs,
    );
    const servers: ServerProcess[] = [];
    try {
      for (const [name, own] of ports) {
        const members = names.map((other) => {
          const address = other === name ? `127.0.0.1:${own.peer}` : network.peerAddress(name, other);
          return `${other}=${address}`;
        });
        const flags = ["--initial-cluster", members.join(","), ...listenFlags(own, servesEtcd)];
        if (zoneRoundTripMs > 0) flags.push("--zone", zoneOf(name, names));
        servers.push(await factory.make(name, [...flags, "--client-advertise", network.clientAddress(name)]));
      }
      for (const server of servers) server.start();
      const endpoints = [...ports.values()].map(endpointAt);
      const { administrator, client: credentials } =
        certificates === undefined
          ? { administrator: {}, client: {} }
          : await enableAuthentication(endpoints, certificates.tls);
      const observer = await connect(endpoints, { ...administrator, session: false });
      return new Cluster({
        network,
        servers,
        factory,
        clocks,
        unsynced,
        certificates,
        random,
        ports,
        observer,
        credentials,
        administrator,
      });
    } catch (error) {
      // If a server crashed, for example because its port was taken, report the crash rather than the errors
      // that it caused.
      const [crash] = servers.flatMap(({ crashes }) => crashes);
      await Promise.all(servers.map((server) => server.kill()));
      network.close();
      throw crash === undefined ? error : new Error(crash, { cause: error });
    }
  }

  protected async makeNewcomer(name: string, ports: NodePorts): Promise<Newcomer> {
    const members = this.names.map((member) => this.directEndpointOf(member));
    const flags = ["--join", members.join(","), ...listenFlags(ports)];
    const server = await this.#factory.make(name, flags);
    return { server, peerAddress: `127.0.0.1:${ports.peer}` };
  }

  /** Returns the node's client endpoint, which goes through its proxy. */
  endpointOf(name: string, api: Api, beside = name): string {
    return this.network.clientAddress(name, api, beside);
  }

  /** The data directory of the node. */
  dataDirectoryOf(name: string): string {
    return this.#factory.dataDirectoryOf(name);
  }

  /** Stops every server and closes every proxy. */
  override async close(): Promise<void> {
    await super.close();
    this.network.close();
  }
}
