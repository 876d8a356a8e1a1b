import type { ExchangeRequest, WatchReply, WatchRequest } from "#proto";
import { AccessCheck } from "../access/access-check.ts";
import { SimulatedCluster } from "../cluster/cluster.ts";
import { Reach } from "../cluster/reach.ts";
import { ReplicationCheck } from "../cluster/replication-check.ts";
import { clientAddress, peerAddress, type SimulatedNode } from "../cluster/simulated-node.ts";
import { revisionAt } from "../cluster/state-machine-taps.ts";
import { OutageLog } from "../faults/outage-log.ts";
import { Incarnations } from "../invariants/incarnations.ts";
import { createObserver, type RunObserver } from "../invariants/index.ts";
import { setCurrentNetwork } from "../network/ambient.ts";
import { EXCHANGE } from "../network/frames/frame-stream.ts";
import { Network } from "../network/network.ts";
import { ClientProxy, type Readiness } from "../network/proxy.ts";
import { WatchDeliveries } from "../network/wire-taps.ts";
import { Random } from "../world/random.ts";
import { currentProcess, setCurrentWorld, World } from "../world/world.ts";
import { WATCHES_SETTLE_MS } from "./convergence.ts";
import type { SimulationOptions } from "./options.ts";
import { stormMs } from "./outage-theme.ts";
import { keepsLeases } from "./themes.ts";

const SESSION = "/quorate.v1.SessionService/Connect";
const WATCH = "/quorate.v1.WatchService/Watch";

/**
 * How long an abandoned lease may survive beyond twice its TTL in a healed cluster. Allows for a peer's 20 s
 * connect timeout, in case a fault dropped the first packet, plus a few elections.
 */
const LEASE_LATE_MAX_MS = 30_000;
/** Maximum number of candidates that the linearizability search examines for one path. */
const LINEARIZABILITY_STEPS_MAX = 2_000_000;

/**
 * What random runs and scripts share: the world, its network and its cluster, connected to the checks of the
 * invariants. Only one stage exists at a time.
 */
export class Stage {
  readonly world = new World();
  readonly random: Random;
  readonly network: Network;
  readonly observer: RunObserver;
  readonly cluster: SimulatedCluster;
  readonly reach: Reach;
  readonly replication: ReplicationCheck;
  readonly lives = new Incarnations();
  readonly outageLog = new OutageLog();
  readonly proxies = new Map<string, ClientProxy>();
  /** Set only in runs with authentication. */
  readonly access: AccessCheck | undefined;
  readonly #options: SimulationOptions;
  readonly #deliveries = new WatchDeliveries();
  #failure: unknown;

  constructor(options: SimulationOptions) {
    this.#options = options;
    this.random = new Random(options.seed);
    const { latencyMs, jitterMs, largeEntryMs } = options;
    this.network = new Network(this.world, this.random.fork(1), { ...options, baseMs: latencyMs });
    setCurrentWorld(this.world);
    setCurrentNetwork(this.network);
    this.observer = createObserver({
      clockDriftMax: options.clockDriftMax,
      electionTimeoutMs: options.electionTimeoutMs,
      latencyMs: latencyMs + largeEntryMs,
      jitterMs,
      stormMs: stormMs(options),
      turnDelayMs: options.turnDelayMs,
      syncMs: options.syncMs,
      appendsAtOnce: options.bounds.appendInFlightMax,
      leaseLateMsMax: LEASE_LATE_MAX_MS,
      leasesKept: keepsLeases(options),
      leadershipMs: options.leadershipMs,
      watchServedMsMax: WATCHES_SETTLE_MS,
      partitionStepsMax: LINEARIZABILITY_STEPS_MAX,
    });
    if (options.rightsMs > 0) this.access = new AccessCheck(this.observer.rights, revisionAt);
    this.network.onWrite = (process, path, message, metadata, stream) => {
      if (path === EXCHANGE && metadata !== undefined)
        this.cluster.reports.exchanged(process, message as ExchangeRequest, metadata);
      else if (path === WATCH && metadata === undefined) {
        this.checked(() => this.#deliveries.delivered(stream, message as WatchReply));
      }
      if (metadata === undefined)
        this.checked(() => this.access?.answered(path, message, stream, this.world.nowMs));
    };
    this.network.onTaken = (path, metadata) => {
      // Messages accepted by a process on a copy of a data directory do not count.
      if (path !== EXCHANGE || !this.cluster.isMember(currentProcess())) return;
      const [to, from, life] = ["to", "from", "life"].map((key) =>
        String(metadata.get(`quorate-${key}`)[0] ?? ""),
      );
      this.checked(() => this.lives.taken(to ?? "", from ?? "", life ?? ""));
    };
    this.network.onRequest = (path, message, stream, metadata) => {
      if (path === WATCH) this.#deliveries.requested(stream, message as WatchRequest);
      if (path === SESSION) this.outageLog.sessionSeen(stream, currentProcess());
      this.access?.requested(currentProcess(), path, message, stream, metadata, this.world.nowMs);
    };
    this.network.onViolation = (violation) => this.fail(violation);
    this.replication = new ReplicationCheck(this.network, options);
    this.network.onClosed = (stream) => {
      this.outageLog.streamClosed(stream);
      this.access?.closed(stream);
    };
    this.cluster = new SimulatedCluster(
      this.world,
      this.network,
      this.random.fork(2),
      options,
      this.observer,
      (error) => this.fail(error),
    );
    this.reach = new Reach(this.world, this.network, this.cluster, options);
    if (options.theme === "outages") this.network.proxyOf = (host) => this.proxyOf(host);
  }

  /** Adds the initial members, which start within 50 ms, and calls `added` for each. */
  found(added: (node: SimulatedNode) => void = () => undefined): void {
    const names = Array.from({ length: this.#options.nodes }, (_, i) => `n${i + 1}`);
    const initialCluster = names.map((name) => ({ name, address: peerAddress(name) }));
    for (const name of names) {
      const node = this.cluster.add(name, initialCluster);
      this.world.after(this.random.between(0, 50), undefined, "boot", () => this.cluster.boot(node));
      added(node);
    }
  }

  /** Returns the proxy of a client host, and starts it if necessary. */
  proxyOf(host: string): ClientProxy {
    const readiness = (): Map<string, Readiness> =>
      new Map(
        [...this.cluster.nodes.values()].map((node) => [
          clientAddress(node.name),
          this.reach.readiness(host, node),
        ]),
      );
    const proxy =
      this.proxies.get(host) ?? new ClientProxy(this.network, host, this.random.fork(5), readiness);
    this.proxies.set(host, proxy);
    return proxy;
  }

  /** An error thrown by a check must not reach the code under observation. */
  checked(check: () => void): void {
    try {
      check();
    } catch (error) {
      this.fail(error);
    }
  }

  fail(error: unknown): void {
    if (error !== undefined) this.#failure ??= error;
  }

  /**
   * The observer's violation comes first. It is the cause, and the code under observation may have caught it,
   * or turned it into another error.
   */
  get failure(): unknown {
    return this.observer.violation ?? this.#failure;
  }

  get failed(): boolean {
    return this.failure !== undefined;
  }

  close(): void {
    setCurrentWorld(undefined);
    setCurrentNetwork(undefined);
  }
}
