import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { connect as connectTo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { assignPorts, listenFlags, PORTS_PER_NODE } from "#common/launcher/node-ports";
import { type ConnectOptions, connect, type NodeStatus, type Quorate, type TlsOptions } from "#sdk";
import { eventually, WAIT_TIMEOUT_MS } from "../eventually.ts";
import { freePorts } from "../free-ports.ts";
import { LocalNode } from "./local-node.ts";
import { longClientTimeouts, longNodeFlags, longTimeoutEndpoints } from "./long-timeouts.ts";
import { PeerProxy } from "./peer-proxy.ts";
import { SERVER } from "./server-run.ts";
import { Statuses } from "./statuses.ts";

/** Options for a test or benchmark cluster. */
export interface LocalClusterOptions {
  /** Number of nodes, from 1 to 5. Default 3. */
  readonly nodes?: number;
  /** Additional flags for every node, or a function that returns them for a node name. */
  readonly flags?: readonly string[] | ((name: string) => readonly string[]);
  readonly env?: NodeJS.ProcessEnv;
  /**
   * Whether the nodes and their clients keep the product's default timeouts, as a benchmark and a test of
   * faults or timing must. Otherwise they get those of `long-timeouts.ts`.
   */
  readonly defaultTimeouts?: boolean;
  /** Gives each node its own process group, so that resuming the tests does not resume a frozen node. */
  readonly detached?: boolean;
  /** Whether the nodes serve etcd's API too. */
  readonly etcd?: boolean;
  /** Client TLS options, if the nodes require TLS. */
  readonly tls?: TlsOptions;
  /** Path of the server program. Defaults to the production build. */
  readonly program?: string;
  /** A folder with the data directories `n1`, `n2` and so on. The nodes start on copies of them. */
  readonly data?: string;
  /** Whether each link between two nodes goes through a proxy, one for each direction. */
  readonly proxied?: boolean;
  /** One-way latency between nodes in milliseconds, if the links are proxied. Default 0. */
  readonly delayMs?: number;
}

/** Maximum attempts to start a cluster when another process takes a port that was free. */
const STARTS_MAX = 3;
/** The connect timeout in a test with default timeouts, in milliseconds. It allows for a node that starts. */
const CONNECT_TIMEOUT_MS = 15_000;
/** Milliseconds for which `tryStatus` waits, so that a frozen node does not hold up a poll of all nodes. */
const POLL_TIMEOUT_MS = 500;

/**
 * Real server processes on free ports of this machine, in a temporary folder. Disposing of the cluster
 * removes both; the servers also end when the test process dies.
 */
export class LocalCluster implements AsyncDisposable {
  readonly dir: string;
  /** The server program used for subsequent node starts. Change it to test an upgrade. */
  program: string;
  /** The token for status queries. Set it after enabling authentication. */
  statusToken: string | undefined;
  readonly #nodes: LocalNode[];
  readonly #options: LocalClusterOptions;
  /** The proxy of each link, keyed by source and destination node. */
  readonly #proxies = new Map<string, PeerProxy>();
  readonly #statuses: Statuses;

  private constructor(dir: string, nodes: LocalNode[], options: LocalClusterOptions) {
    this.dir = dir;
    this.#nodes = nodes;
    this.#options = options;
    this.program = options.program ?? SERVER;
    this.#statuses = new Statuses((index) =>
      this.connectTo(index, {
        session: false,
        connectTimeoutMs: CONNECT_TIMEOUT_MS,
        requestTimeoutMs: POLL_TIMEOUT_MS,
        token: this.statusToken,
      }),
    );
  }

  /**
   * Starts a cluster, and waits until it has a leader and every node has joined. No node may be killed before
   * that. Retries with other ports if another process has taken one.
   */
  static async start(options: LocalClusterOptions = {}): Promise<LocalCluster> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await LocalCluster.#startOnce(options);
      } catch (error) {
        if (attempt === STARTS_MAX || !/port is in use|EADDRINUSE/.test(String(error))) throw error;
      }
    }
  }

  static async #startOnce(options: LocalClusterOptions): Promise<LocalCluster> {
    const count = options.nodes ?? 3;
    const dir = mkdtempSync(join(tmpdir(), "quorate-test-"));
    if (options.data !== undefined) cpSync(options.data, dir, { recursive: true });
    const ports = await freePorts(count * PORTS_PER_NODE);
    const nodes = Array.from(
      { length: count },
      (_, i) => new LocalNode(dir, `n${i + 1}`, assignPorts(ports, i), false),
    );
    const cluster = new LocalCluster(dir, nodes, options);
    try {
      if (options.proxied === true) await cluster.#putProxies();
      for (let i = 0; i < count; i++) cluster.launch(i);
      // Polling for a leader now would take CPU time from nodes that are still loading.
      for (const node of nodes) {
        await eventually(async () => {
          cluster.throwIfCrashed();
          return await accepts(node.clientPort);
        }, `${node.name} to listen`);
      }
      await eventually(async () => {
        cluster.throwIfCrashed();
        return (await cluster.tryLeader()) !== -1;
      }, "a leader");
      await cluster.waitForMembers();
      if (options.etcd === true && options.tls === undefined) await cluster.#waitForEtcdEndpoints();
    } catch (error) {
      const logs = cluster.logEnds();
      // The caller never gets the cluster, so it cannot dispose of it.
      await cluster[Symbol.asyncDispose]();
      throw new Error(`${String(error)}\nThe ends of the logs:\n${logs}`, { cause: error });
    }
    return cluster;
  }

  async #putProxies(): Promise<void> {
    const pairs = this.#nodes.flatMap((from) =>
      this.#nodes.flatMap((to) => (from === to ? [] : [{ from, to }])),
    );
    for (const { from, to } of pairs) {
      this.#proxies.set(`${from.name} ${to.name}`, await PeerProxy.start(to.peerPort, this.#options.delayMs));
    }
  }

  /** Returns the proxy through which node `from` dials node `to`. Requires the `proxied` option. */
  proxy(from: number, to: number): PeerProxy {
    const found = this.#proxies.get(`${this.node(from).name} ${this.node(to).name}`);
    if (found === undefined) throw new Error("the links of this cluster are not proxied");
    return found;
  }

  /**
   * Prepares a node that is to join the cluster: it is neither started nor a member yet. Returns its index.
   */
  async newNode(): Promise<number> {
    const name = `n${this.#nodes.length + 1}`;
    const ports = assignPorts(await freePorts(PORTS_PER_NODE));
    return this.#nodes.push(new LocalNode(this.dir, name, ports, true)) - 1;
  }

  /** Returns the address at which peers dial node `index`. */
  peerAddress(index: number): string {
    return `127.0.0.1:${this.node(index).peerPort}`;
  }

  get size(): number {
    return this.#nodes.length;
  }

  get endpoints(): string[] {
    return this.#nodes.map(({ clientPort }) => `127.0.0.1:${clientPort}`);
  }

  /** Returns the `host:port` of the etcd API on node `index`. */
  etcdEndpoint(index: number): string {
    return `127.0.0.1:${this.node(index).etcdPort}`;
  }

  get etcdEndpoints(): string[] {
    return this.#nodes.map((_, index) => this.etcdEndpoint(index));
  }

  node(index: number): LocalNode {
    const node = this.#nodes[index];
    if (node === undefined) throw new Error(`no node ${index}`);
    return node;
  }

  isRunning(index: number): boolean {
    return this.node(index).isRunning;
  }

  /** Returns the command-line flags for node `index`. */
  flags(index: number): string[] {
    const node = this.node(index);
    const first = this.#nodes.filter(({ joins }) => !joins);
    const given = this.#options.flags ?? [];
    return [
      ...["--name", node.name, "--data-dir", node.dataDir],
      ...(node.joins
        ? ["--join", first.map(({ clientPort }) => `127.0.0.1:${clientPort}`).join(",")]
        : [
            "--initial-cluster",
            first
              .map(({ name, peerPort }) => {
                const port = this.#proxies.get(`${node.name} ${name}`)?.port ?? peerPort;
                return `${name}=127.0.0.1:${port}`;
              })
              .join(","),
          ]),
      ...listenFlags(node.ports, this.#options.etcd),
      ...(this.#options.defaultTimeouts === true ? [] : longNodeFlags),
      ...(typeof given === "function" ? given(node.name) : given),
    ];
  }

  /**
   * Starts node `index`, which must not be running. `flags` override the cluster's flags. Output is appended
   * to the node's log file.
   */
  launch(index: number, flags: readonly string[] = []): void {
    if (this.#options.defaultTimeouts !== true) longTimeoutEndpoints.add(this.endpoints[index] ?? "");
    const { env, detached } = this.#options;
    this.node(index).start(this.program, [...this.flags(index), ...flags], env, detached);
  }

  /** Sends a signal to node `index`, if it is running. */
  signal(index: number, signal: NodeJS.Signals): void {
    this.node(index).signal(signal);
  }

  /** Sends SIGKILL to node `index` and waits for it to exit. */
  async kill(index: number): Promise<void> {
    await this.node(index).end("SIGKILL");
  }

  /** Kills the leader with SIGKILL and returns its index. */
  async killLeader(): Promise<number> {
    const leader = await this.waitForLeader();
    await this.kill(leader);
    return leader;
  }

  /** Shuts down node `index` gracefully and returns its exit code. */
  async shutDown(index: number): Promise<number | null> {
    return await this.node(index).end("SIGTERM");
  }

  /** Waits for an expected exit of node `index` and returns its exit code. */
  async waitForEnd(index: number): Promise<number | null> {
    return await this.node(index).waitForEnd();
  }

  /**
   * Returns the status of node `index`, or undefined if it does not respond at once. On a busy machine that
   * happens without any fault, so call it only while polling, and otherwise use `answer`.
   */
  async tryStatus(index: number): Promise<NodeStatus | undefined> {
    return await this.#statuses.tryGet(index, this.endpoints[index] ?? "", this.node(index).pid);
  }

  /** Returns the status of a running node, retrying if it is slow to respond on a busy machine. */
  async answer(index: number): Promise<NodeStatus> {
    return await eventually(
      async () => {
        const status = await this.tryStatus(index);
        if (status === undefined) this.throwIfCrashed();
        return status;
      },
      `the status of ${this.node(index).name}`,
    );
  }

  /** Returns the index of the leader with the highest term, or -1 if none responds at once, as in `tryStatus`. */
  async tryLeader(): Promise<number> {
    const statuses = await Promise.all(
      this.#nodes.map((node, i) => (node.isRunning ? this.tryStatus(i) : undefined)),
    );
    let leader = -1;
    let leaderTerm = 0;
    for (const [i, status] of statuses.entries()) {
      if (status?.role !== "leader" || status.term <= leaderTerm) continue;
      leader = i;
      leaderTerm = status.term;
    }
    return leader;
  }

  /** Waits for a leader other than `not` and returns its index. */
  async waitForLeader(not = -1, timeoutMs = WAIT_TIMEOUT_MS): Promise<number> {
    let leader = -1;
    try {
      await eventually(
        async () => {
          leader = await this.tryLeader();
          return leader !== -1 && leader !== not;
        },
        "a leader",
        timeoutMs,
      );
    } catch (error) {
      throw new Error(`${String(error)}\nThe ends of the logs:\n${this.logEnds()}`, { cause: error });
    }
    return leader;
  }

  /** Waits until every member has joined and reported the formats it understands. */
  async waitForMembers(): Promise<void> {
    await using quorate = await this.connect({ session: false });
    await eventually(
      async () => (await quorate.members()).every(({ format }) => format > 0),
      "every member to have joined",
    );
  }

  /** A member announces its etcd endpoint only once it is serving, and the announcement takes a revision. */
  async #waitForEtcdEndpoints(): Promise<void> {
    const urls = this.etcdEndpoints.map((endpoint) => `http://${endpoint}`);
    for (const url of urls) {
      await eventually(async () => {
        this.throwIfCrashed();
        const list = await fetch(`${url}/v3/cluster/member/list`, { method: "POST", body: "{}" })
          .then((answer) => answer.text())
          .catch(() => "");
        return urls.every((each) => list.includes(each));
      }, `${url} to know where all members serve etcd's API`);
    }
  }

  /**
   * Waits until all running nodes have the same applied index and state hash. Returns the hash. Throws when a
   * node has ended unexpectedly.
   */
  async waitForAgreement(timeoutMs = WAIT_TIMEOUT_MS): Promise<string> {
    let hash = "";
    await eventually(
      async () => {
        this.throwIfCrashed();
        const running = this.#nodes.flatMap((node, i) => (node.isRunning ? [this.tryStatus(i)] : []));
        const statuses = await Promise.all(running);
        const [first] = statuses;
        if (first === undefined) return false;
        if (!statuses.every((status) => status?.appliedIndex === first.appliedIndex)) return false;
        if (!statuses.every((status) => status?.stateHash === first.stateHash)) {
          // A node that is still joining does not show its hash.
          if (statuses.some((status) => status?.stateHash === "")) return false;
          throw new Error(
            `state hashes differ at index ${first.appliedIndex}: ${statuses.map((s) => s?.stateHash)}`,
          );
        }
        hash = first.stateHash;
        return true;
      },
      "agreement of all nodes",
      timeoutMs,
    );
    return hash;
  }

  throwIfCrashed(): void {
    const crash = this.#nodes.find((node) => node.crash !== undefined)?.crash;
    if (crash !== undefined) throw new Error(crash);
  }

  logEnds(): string {
    return this.#nodes.map((_, i) => this.log(i).slice(-1_000)).join("\n");
  }

  /** Returns the JSON-lines log of node `index`, across all restarts. */
  log(index: number): string {
    return this.node(index).log;
  }

  /** Connects a client to node `index` only. The client does not follow the leader. */
  async connectTo(index: number, options?: ConnectOptions): Promise<Quorate> {
    const endpoint = this.endpoints[index] ?? "";
    return await connect(endpoint, { ...this.#clientOptions, followLeader: false, ...options });
  }

  /** Connects a client with the endpoints of all nodes. */
  async connect(options?: ConnectOptions): Promise<Quorate> {
    return await connect(this.endpoints, { ...this.#clientOptions, ...options });
  }

  get #clientOptions(): ConnectOptions {
    const { defaultTimeouts, tls } = this.#options;
    return { connectTimeoutMs: CONNECT_TIMEOUT_MS, tls, ...(defaultTimeouts !== true && longClientTimeouts) };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#statuses[Symbol.asyncDispose]();
    for (let i = 0; i < this.size; i++) this.signal(i, "SIGCONT");
    await Promise.all(this.#nodes.map((_, i) => this.kill(i)));
    for (const proxy of this.#proxies.values()) proxy[Symbol.dispose]();
    for (const endpoint of this.endpoints) longTimeoutEndpoints.delete(endpoint);
    rmSync(this.dir, { recursive: true, force: true });
  }
}

/** Whether a local port accepts connections. */
export function accepts(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connectTo(port, "127.0.0.1", () => {
      socket.destroy();
      resolve(true);
    });
    socket.once("error", () => resolve(false));
  });
}
