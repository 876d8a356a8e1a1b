import { performance as machineClock } from "node:perf_hooks";
import type { ExchangeRequest, WatchReply, WatchRequest } from "@quorate/proto";
import { AccessCheck } from "../access/access-check.js";
import { Administrator } from "../cluster/administrator.js";
import { SimulatedCluster } from "../cluster/cluster.js";
import { Reach } from "../cluster/reach.js";
import { ReplicationCheck } from "../cluster/replication-check.js";
import { clientAddress, peerAddress } from "../cluster/simulated-node.js";
import { revisionAt } from "../cluster/state-machine-taps.js";
import { Unexpected } from "../cluster/unexpected.js";
import { watchesAt } from "../cluster/watch-taps.js";
import { Nemesis } from "../faults/nemesis.js";
import { OutageLog } from "../faults/outage-log.js";
import { Incarnations } from "../invariants/incarnations.js";
import { createObserver, InvariantViolated } from "../invariants/index.js";
import { setCurrentNetwork } from "../network/ambient.js";
import { EXCHANGE } from "../network/frames/frame-stream.js";
import { Network } from "../network/network.js";
import { ClientProxy, type Readiness } from "../network/proxy.js";
import { WatchDeliveries } from "../network/wire-taps.js";
import type { Process } from "../world/process.js";
import { Random } from "../world/random.js";
import { currentProcess, setCurrentWorld, World } from "../world/world.js";
import { abbreviate } from "./abbreviate.js";
import { passCalm } from "./calm-stretch.js";
import { Clients } from "./clients.js";
import { Convergence, WATCHES_SETTLE_MS } from "./convergence.js";
import { NotLive } from "./not-live.js";
import type { SimulationOptions } from "./options.js";
import { stormMs } from "./outage-theme.js";
import type { SeedResult } from "./result.js";
import type { RunParts } from "./run-parts.js";
import { keepsLeases } from "./themes.js";

const SESSION = "/quorate.v1.SessionService/Connect";
const WATCH = "/quorate.v1.WatchService/Watch";

/** Milliseconds without faults at the start, while the cluster forms. */
const FORMATION_MS = 1_500;
/** Number of trace events in the report of a violation. */
const TRACED_EVENTS = 4_000;
/**
 * How long an abandoned lease may survive beyond twice its TTL in a healed cluster. Allows for a peer's 20 s
 * connect timeout, in case a fault dropped the first packet, plus a few elections.
 */
const LEASE_LATE_MAX_MS = 30_000;
/** Maximum number of candidates that the linearizability search examines for one path. */
const LINEARIZABILITY_STEPS_MAX = 2_000_000;
/** Milliseconds between two progress checks. */
const POLL_INTERVAL_MS = 100;

/** One run: a cluster, its clients and its faults, all derived from one seed. */
export class Simulation {
  readonly #options: SimulationOptions;
  readonly #world = new World();
  readonly #random: Random;
  readonly #network: Network;
  readonly #cluster: SimulatedCluster;
  readonly #administrator: Administrator;
  readonly #nemesis: Nemesis;
  readonly #reach: Reach;
  readonly #replication: ReplicationCheck;
  readonly #observer: ReturnType<typeof createObserver>;
  readonly #clients: Clients;
  readonly #convergence: Convergence;
  readonly #deliveries = new WatchDeliveries();
  readonly #lives = new Incarnations();
  readonly #outageLog = new OutageLog();
  readonly #proxies = new Map<string, ClientProxy>();
  /** Set only in runs with authentication. */
  readonly #access: AccessCheck | undefined;
  #failure: unknown;

  constructor(options: SimulationOptions) {
    this.#options = options;
    this.#random = new Random(options.seed);
    const { latencyMs, jitterMs, largeEntryMs } = options;
    this.#network = new Network(this.#world, this.#random.fork(1), { ...options, baseMs: latencyMs });
    setCurrentWorld(this.#world);
    setCurrentNetwork(this.#network);
    this.#observer = createObserver({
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
    if (options.rightsMs > 0) this.#access = new AccessCheck(this.#observer.rights, revisionAt);
    this.#network.onWrite = (process, path, message, metadata, stream) => {
      if (path === EXCHANGE && metadata !== undefined)
        this.#cluster.reports.exchanged(process, message as ExchangeRequest, metadata);
      else if (path === WATCH && metadata === undefined) {
        this.#checked(() => this.#deliveries.delivered(stream, message as WatchReply));
      }
      if (metadata === undefined)
        this.#checked(() => this.#access?.answered(path, message, stream, this.#world.nowMs));
    };
    this.#network.onTaken = (path, metadata) => {
      // Messages accepted by a process on a copy of a data directory do not count.
      if (path !== EXCHANGE || !this.#cluster.isMember(currentProcess())) return;
      const [to, from, life] = ["to", "from", "life"].map((key) =>
        String(metadata.get(`quorate-${key}`)[0] ?? ""),
      );
      this.#checked(() => this.#lives.taken(to ?? "", from ?? "", life ?? ""));
    };
    this.#network.onRequest = (path, message, stream, metadata) => {
      if (path === WATCH) this.#deliveries.requested(stream, message as WatchRequest);
      if (path === SESSION) this.#outageLog.sessionSeen(stream, currentProcess());
      this.#access?.requested(currentProcess(), path, message, stream, metadata, this.#world.nowMs);
    };
    this.#network.onViolation = (violation) => this.#fail(violation);
    this.#replication = new ReplicationCheck(this.#network, options);
    this.#network.onClosed = (stream) => {
      this.#outageLog.streamClosed(stream);
      this.#access?.closed(stream);
    };
    this.#cluster = new SimulatedCluster(
      this.#world,
      this.#network,
      this.#random.fork(2),
      options,
      this.#observer,
      (error) => this.#fail(error),
    );
    this.#administrator = new Administrator(
      this.#world,
      this.#cluster,
      this.#random.fork(3),
      options,
      this.#observer,
      (error) => this.#fail(error),
    );
    this.#reach = new Reach(this.#world, this.#network, this.#cluster, options);
    if (options.theme === "outages") this.#network.proxyOf = (host) => this.#proxyOf(host);
    this.#clients = new Clients({
      world: this.#world,
      options,
      observer: this.#observer,
      random: this.#random,
      endpoints: () => this.#cluster.endpoints,
      fail: (error) => this.#fail(error),
    });
    this.#nemesis = new Nemesis({
      world: this.#world,
      network: this.#network,
      cluster: this.#cluster,
      options,
      random: this.#random.fork(4),
      outageLog: this.#outageLog,
      clients: () => this.#clients.processes.filter(({ alive }) => alive),
      killClient: (process) => this.#clients.kill(process),
      administration: this.#administrator,
      acceptedIncarnation: (node, member) => this.#lives.numberTaken(node, member),
    });
    this.#convergence = new Convergence(this.#parts());
  }

  #proxyOf(host: string): ClientProxy {
    const readiness = (): Map<string, Readiness> =>
      new Map(
        [...this.#cluster.nodes.values()].map((node) => [
          clientAddress(node.name),
          this.#reach.readiness(host, node),
        ]),
      );
    const proxy =
      this.#proxies.get(host) ?? new ClientProxy(this.#network, host, this.#random.fork(5), readiness);
    this.#proxies.set(host, proxy);
    return proxy;
  }

  #parts(): RunParts {
    const failed = (): boolean => this.#failed;
    return {
      options: this.#options,
      random: this.#random,
      world: this.#world,
      network: this.#network,
      cluster: this.#cluster,
      administrator: this.#administrator,
      nemesis: this.#nemesis,
      observer: this.#observer,
      clients: this.#clients,
      get failed() {
        return failed();
      },
      fail: (error) => this.#fail(error),
      runUntil: (untilMs) => this.#runUntil(untilMs),
      pass: (ms) => this.#pass(ms),
    };
  }

  /** Runs to the end, or until the first violation. */
  run(): SeedResult {
    const startedMs = machineClock.now();
    try {
      this.#begin();
      if (this.#options.losesDiskEarly) this.#nemesis.loseDiskEarly();
      this.#runUntil(FORMATION_MS);
      this.#nemesis.start();
      this.#disturb();
      if (!this.#failed) this.#convergence.run();
      if (!this.#failed) this.#fail(this.#finish());
    } catch (error) {
      this.#fail(error);
    } finally {
      setCurrentWorld(undefined);
      setCurrentNetwork(undefined);
    }
    return this.#result(startedMs);
  }

  /** Runs the fault phase, including its fault-free periods. */
  #disturb(): void {
    const { safetyMs, calms } = this.#options;
    let lastedMs = 0;
    for (const { afterMs, judgedMs } of calms) {
      if (afterMs > safetyMs) continue;
      this.#pass(afterMs - lastedMs);
      lastedMs = afterMs;
      if (!this.#failed) this.#checked(() => passCalm(this.#parts(), judgedMs));
    }
    this.#pass(safetyMs - lastedMs);
  }

  /** Runs for `ms`, with periodic progress checks. */
  #pass(ms: number): void {
    const untilMs = this.#world.nowMs + ms;
    while (this.#world.nowMs < untilMs && !this.#failed) {
      this.#runUntil(Math.min(untilMs, this.#world.nowMs + POLL_INTERVAL_MS));
      this.#checked(() => this.#poll());
    }
  }

  #poll(): void {
    const { workloads, rightsMs } = this.#options;
    this.#access?.poll(this.#world.nowMs);
    this.#replication.poll(this.#cluster.live, this.#world.nowMs);
    // Without a valid token, a client is not served.
    const busy = rightsMs === 0 && workloads.some((kind) => kind === "registers" || kind === "strings");
    const stranded = this.#clients.strandedFrom(this.#cluster.liveMembers);
    const ledSinceMs = (process: Process): number | undefined => {
      const sinceMs = this.#reach.ledSince(process);
      const isLed = sinceMs !== undefined && !stranded.includes(process);
      return isLed ? Math.max(sinceMs, this.#nemesis.lastFaultMs) : undefined;
    };
    const fleetSessions = this.#options.clients * this.#options.fleetSessions;
    const clients = this.#clients.processes.map((process) => ({
      host: process.host,
      busy,
      majoritySinceMs: stranded.includes(process) ? undefined : this.#reach.majoritySince(process),
      ledSinceMs: ledSinceMs(process),
      routedSinceMs: this.#proxies.get(process.host)?.correctSinceMs(),
      faultMs: this.#nemesis.lastFaultMs,
      sessions: Math.min(this.#outageLog.failedSessions, fleetSessions),
      fleetSessions,
      lostSinceMs: this.#reach.lostSince(process),
    }));
    const servers = this.#cluster.live.map((node) => ({
      name: node.name,
      watches: node.process === undefined ? 0 : watchesAt(node.process),
      cutOffSinceMs: this.#reach.cutOffSince(node),
    }));
    this.#outageLog.judged(this.#observer.poll(clients, servers, this.#world.nowMs), this.#world.nowMs);
  }

  /** An error thrown by a check must not reach the code under observation. */
  #checked(check: () => void): void {
    try {
      check();
    } catch (error) {
      this.#fail(error);
    }
  }

  #fail(error: unknown): void {
    if (error !== undefined) this.#failure ??= error;
  }

  /** The code under observation may have caught what the observer threw. */
  get #failed(): boolean {
    this.#failure ??= this.#observer.violation;
    return this.#failure !== undefined;
  }

  #finish(): unknown {
    const { members, live } = this.#cluster;
    const healed = live.flatMap(({ view }) => (view !== undefined && members.has(view.id) ? view : []));
    const { healedMs, settledMs } = this.#convergence;
    return this.#observer.finish({ healed, healedMs, settledMs, trueMs: this.#world.nowMs });
  }

  #begin(): void {
    const { nodes, clients } = this.#options;
    const names = Array.from({ length: nodes }, (_, i) => `n${i + 1}`);
    const initialCluster = names.map((name) => ({ name, address: peerAddress(name) }));
    for (const name of names) {
      const node = this.#cluster.add(name, initialCluster);
      this.#world.after(this.#random.between(0, 50), undefined, "boot", () => this.#cluster.boot(node));
      if (this.#options.theme === "containers") this.#cluster.strangers.addTwin(node);
    }
    for (let i = 0; i < clients; i++) this.#clients.start(this.#random.between(0, 500));
    this.#clients.startOperator();
    this.#administrator.start();
  }

  #runUntil(untilMs: number): void {
    this.#world.run(untilMs, () => this.#failed);
  }

  #result(startedMs: number): SeedResult {
    const { seed } = this.#options;
    const { trace } = this.#world;
    // The observer's violation is the cause; the error in the observed code is only its effect.
    const failure = this.#observer.violation ?? this.#failure;
    const violation =
      failure === undefined
        ? undefined
        : {
            invariant: nameOf(failure),
            message: failure instanceof Error ? failure.message : String(failure),
            details: failure instanceof InvariantViolated ? JSON.stringify(failure.details, abbreviate) : "",
            stack: failure instanceof Error ? (failure.stack ?? "") : "",
            trace: trace.last(TRACED_EVENTS),
          };
    return {
      seed,
      options: this.#options,
      traceHash: trace.hash,
      violation,
      simulatedMs: this.#world.nowMs,
      realMs: machineClock.now() - startedMs,
      events: this.#world.events,
      messages: this.#network.messages,
      membershipChanges: this.#administrator.changes,
      transfers: this.#administrator.transfers,
      faults: {
        ...Object.fromEntries(this.#nemesis.counts),
        messageLoss: this.#network.lost,
        messageDuplication: this.#network.duplicated,
        messageReordering: this.#network.reordered,
        messageReplay: this.#network.replays.count,
      },
      counts: {
        ...numbersOf(this.#observer.summary),
        ...this.#outageLog.counts,
        leadersRotated: this.#convergence.leadersRotated,
        nodesUnheard: this.#cluster.hearing.unheard,
        nodesStalled: this.#replication.stalled,
        handshakes: this.#network.handshakes.begun,
        framesRead: this.#network.framesRead,
        membersReplaced: this.#cluster.decisions.replaced,
        decisionsJudged: this.#cluster.decisions.judged,
        accessAllowed: this.#access?.allowed ?? 0,
        accessDenied: this.#access?.denied ?? 0,
        watchesRevoked: this.#access?.revoked ?? 0,
      },
    };
  }
}

function numbersOf(summary: object): Record<string, number> {
  return Object.fromEntries(Object.entries(summary).filter(([, value]) => typeof value === "number"));
}

function nameOf(failure: unknown): string {
  if (failure instanceof InvariantViolated) return failure.invariant;
  return failure instanceof NotLive ? "LIVE" : failure instanceof Unexpected ? failure.kind : "UNEXPECTED";
}
