import { setTimeout as sleep } from "node:timers/promises";
import type { NodePorts } from "#common/launcher/node-ports";
import { probeReadiness } from "#common/launcher/readiness";
import { type NodeStatus, type Quorate, QuorateError } from "#sdk";
import type { Api } from "../apis/api.ts";
import { ClientProcesses } from "../clients/client-processes.ts";
import type { Random } from "../random/seeded-random.ts";
import { drawPorts, endpointAt } from "./node-ports.ts";
import type { Credentials } from "./security.ts";
import type { ServerProcess } from "./server-process.ts";
import type { Subject } from "./subject.ts";

/** Timeout of a status request in milliseconds. A healthy node needs only a few. */
const STATUS_TIMEOUT_MS = 500;

/** How long a leadership transfer may take, in milliseconds: without a quorum it never succeeds. */
const TRANSFER_TIMEOUT_MS = 2_000;

/** Interval between polls of a cluster that is not ready, in milliseconds. */
const READY_POLL_MS = 100;

/**
 * A server that has not been started or added to the cluster yet. The caller is responsible for stopping it.
 */
export interface Newcomer {
  readonly server: ServerProcess;
  /** The address at which its peers dial it. */
  readonly peerAddress: string;
}

/** The components common to process-based and container-based clusters. */
export interface StartedParts {
  /** The initial nodes, in name order. */
  readonly servers: readonly ServerProcess[];
  /** The nodes' local ports, by node name. */
  readonly ports: ReadonlyMap<string, NodePorts>;
  /** The source of randomness for further ports. */
  readonly random: Random;
  readonly observer: Quorate;
  readonly credentials: Credentials;
  readonly administrator: Credentials;
}

/** A cluster of servers that the suite started, and can stop, pause and restart. */
export abstract class StartedCluster implements Subject {
  /** The initial nodes, in name order. */
  readonly servers: readonly ServerProcess[];
  /** A client of all nodes, unaffected by network faults: its requests are not part of the experiment. */
  readonly observer: Quorate;
  readonly credentials: Credentials;
  readonly administrator: Credentials;
  readonly clientProcesses = new ClientProcesses();
  readonly #ports: ReadonlyMap<string, NodePorts>;
  readonly #random: Random;
  readonly #newcomers: ServerProcess[] = [];
  readonly #violations: string[] = [];

  protected constructor({ servers, ports, random, observer, credentials, administrator }: StartedParts) {
    this.servers = servers;
    this.observer = observer;
    this.credentials = credentials;
    this.administrator = administrator;
    this.#ports = ports;
    this.#random = random;
  }

  /** Returns the endpoint that clients use to connect to the node. */
  abstract endpointOf(name: string, api: Api): string;

  /** The node's endpoint that network faults do not affect. */
  protected directEndpointOf(name: string): string {
    const ports = this.#ports.get(name);
    if (ports === undefined) throw new Error(`no node ${name}`);
    return endpointAt(ports);
  }

  /** Creates the server for a joining node, with these ports. */
  protected abstract makeNewcomer(name: string, ports: NodePorts): Promise<Newcomer>;

  /** Creates an additional server with its own ports. */
  async newcomer(): Promise<Newcomer> {
    const name = `n${this.servers.length + this.#newcomers.length + 1}`;
    const [[, own] = [name, { client: 0, peer: 0, http: 0, etcd: 0 }]] = await drawPorts(
      [name],
      this.#random,
    );
    const newcomer = await this.makeNewcomer(name, own);
    this.#newcomers.push(newcomer.server);
    return newcomer;
  }

  /** The nodes' names. */
  get names(): string[] {
    return this.servers.map(({ name }) => name);
  }

  /** Starts the servers that are not running. */
  restart(): void {
    for (const server of this.servers) server.start();
  }

  /** Returns the server with the given name. */
  server(name: string): ServerProcess {
    const server = this.servers.find((candidate) => candidate.name === name);
    if (server === undefined) throw new Error(`no node ${name}`);
    return server;
  }

  /**
   * Unexpected exits, such as "n1 exited by itself with code 1", and the problems recorded by
   * `recordViolation`.
   */
  get problems(): string[] {
    return [...[...this.servers, ...this.#newcomers].flatMap(({ crashes }) => crashes), ...this.#violations];
  }

  /** Records a violated requirement. The run continues, but its verdict cannot be `ok`. */
  recordViolation(problem: string): void {
    this.#violations.push(problem);
  }

  /** Resolves to true once every node is ready, or to false when a server is gone or the timeout passes. */
  async waitUntilReady(timeoutMs: number, signal: AbortSignal): Promise<boolean> {
    const deadline = performance.now() + timeoutMs;
    for (;;) {
      const probes = [...this.#ports.values()].map(({ http }) =>
        probeReadiness(http, AbortSignal.timeout(STATUS_TIMEOUT_MS)),
      );
      if ((await Promise.all(probes)).every(({ isReady }) => isReady)) return true;
      if (performance.now() > deadline || this.servers.some(({ alive }) => !alive)) return false;
      await sleep(READY_POLL_MS, undefined, { signal });
    }
  }

  /** The status of each node that responds. */
  async statuses(): Promise<NodeStatus[]> {
    const calls = this.servers
      .filter(({ active }) => active)
      .map(({ name }) => this.observer.status(this.directEndpointOf(name), { timeoutMs: STATUS_TIMEOUT_MS }));
    return (await Promise.allSettled(calls)).flatMap((result) =>
      result.status === "fulfilled" ? [result.value] : [],
    );
  }

  /**
   * Returns the leader's name, or undefined if there is none. If several nodes claim leadership, the highest
   * term wins.
   */
  async leader(): Promise<string | undefined> {
    const leaders = (await this.statuses()).filter(({ role }) => role === "leader");
    return leaders.sort((a, b) => b.term - a.term)[0]?.name;
  }

  /** Transfers leadership to the node. Returns false on failure, for example if there is no quorum. */
  async transferLeadership(name: string): Promise<boolean> {
    try {
      await this.observer.transferLeadership(name, { timeoutMs: TRANSFER_TIMEOUT_MS });
      return true;
    } catch (error) {
      if (error instanceof QuorateError) return false;
      throw error;
    }
  }

  /** Stops every server. */
  async close(): Promise<void> {
    await this.observer.close();
    await Promise.all(this.servers.map((server) => server.stop()));
  }
}
