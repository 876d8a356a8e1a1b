import { performance as machineClock } from "node:perf_hooks";
import { Administrator } from "../cluster/administrator.ts";
import { Unexpected } from "../cluster/unexpected.ts";
import { watchesAt } from "../cluster/watch-taps.ts";
import { Nemesis } from "../faults/nemesis.ts";
import { FurtherFaults } from "../invariants/further-faults.ts";
import { InvariantViolated } from "../invariants/index.ts";
import type { Process } from "../world/process.ts";
import { abbreviate } from "./abbreviate.ts";
import { passCalm } from "./calm-stretch.ts";
import { Clients } from "./clients.ts";
import { Convergence } from "./convergence.ts";
import { NotLive } from "./not-live.ts";
import type { SimulationOptions } from "./options.ts";
import { stormMs } from "./outage-theme.ts";
import type { SeedResult } from "./result.ts";
import type { RunParts } from "./run-parts.ts";
import { Stage } from "./stage.ts";

/** Milliseconds without faults at the start, while the cluster forms. */
const FORMATION_MS = 1_500;
/** Number of trace events in the report of a violation. */
const TRACED_EVENTS = 4_000;
/** Milliseconds between two progress checks. */
const POLL_INTERVAL_MS = 100;

/** One run: a cluster, its clients and its faults, all derived from one seed. */
export class Simulation {
  readonly #options: SimulationOptions;
  readonly #stage: Stage;
  readonly #administrator: Administrator;
  readonly #furtherFaults: FurtherFaults;
  readonly #nemesis: Nemesis;
  readonly #clients: Clients;
  readonly #convergence: Convergence;

  constructor(options: SimulationOptions) {
    this.#options = options;
    this.#furtherFaults = new FurtherFaults(stormMs(options));
    this.#stage = new Stage(options);
    const { world, random, network, observer, cluster, lives, outageLog } = this.#stage;
    this.#administrator = new Administrator(world, cluster, random.fork(3), options, observer, (error) =>
      this.#stage.fail(error),
    );
    this.#clients = new Clients({
      world,
      options,
      observer,
      random,
      endpoints: () => cluster.endpoints,
      fail: (error) => this.#stage.fail(error),
    });
    this.#nemesis = new Nemesis({
      world,
      network,
      cluster,
      options,
      random: random.fork(4),
      outageLog,
      clients: () => this.#clients.processes.filter(({ alive }) => alive),
      killClient: (process) => this.#clients.kill(process),
      administration: this.#administrator,
      acceptedIncarnation: (node, member) => lives.numberTaken(node, member),
    });
    this.#convergence = new Convergence(this.#parts());
  }

  #parts(): RunParts {
    const { world, random, network, observer, cluster } = this.#stage;
    const failed = (): boolean => this.#stage.failed;
    return {
      options: this.#options,
      random,
      world,
      network,
      cluster,
      administrator: this.#administrator,
      nemesis: this.#nemesis,
      observer,
      clients: this.#clients,
      get failed() {
        return failed();
      },
      fail: (error) => this.#stage.fail(error),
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
      if (!this.#stage.failed) this.#convergence.run();
      if (!this.#stage.failed) this.#stage.fail(this.#finish());
    } catch (error) {
      this.#stage.fail(error);
    } finally {
      this.#stage.close();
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
      if (!this.#stage.failed) this.#stage.checked(() => passCalm(this.#parts(), judgedMs));
    }
    this.#pass(safetyMs - lastedMs);
  }

  /** Runs for `ms`, with periodic progress checks. */
  #pass(ms: number): void {
    const { world } = this.#stage;
    const untilMs = world.nowMs + ms;
    while (world.nowMs < untilMs && !this.#stage.failed) {
      this.#runUntil(Math.min(untilMs, world.nowMs + POLL_INTERVAL_MS));
      this.#stage.checked(() => this.#poll());
    }
  }

  #poll(): void {
    const { world, observer, cluster, reach, replication, outageLog, proxies, access } = this.#stage;
    const { workloads, rightsMs } = this.#options;
    access?.poll(world.nowMs);
    replication.poll(cluster.live, world.nowMs);
    // Without a valid token, a client is not served.
    const busy = rightsMs === 0 && workloads.some((kind) => kind === "registers" || kind === "strings");
    const stranded = this.#clients.strandedFrom(cluster.liveMembers);
    const ledSinceMs = (process: Process): number | undefined => {
      const sinceMs = reach.ledSince(process);
      const isLed = sinceMs !== undefined && !stranded.includes(process);
      return isLed ? Math.max(sinceMs, this.#nemesis.lastFaultMs) : undefined;
    };
    const fleetSessions = this.#options.clients * this.#options.fleetSessions;
    const clients = this.#clients.processes.map((process) => ({
      host: process.host,
      busy,
      majoritySinceMs: stranded.includes(process) ? undefined : reach.majoritySince(process),
      ledSinceMs: ledSinceMs(process),
      routedSinceMs: proxies.get(process.host)?.correctSinceMs(),
      faultMs: this.#nemesis.lastFaultMs,
      outageKind: outageLog.latestKind,
      sessions: Math.min(outageLog.failedSessions, fleetSessions),
      fleetSessions,
      lostSinceMs: reach.lostSince(process),
    }));
    const marked = clients.map((status) => this.#furtherFaults.marked(status));
    const servers = cluster.live.map((node) => ({
      name: node.name,
      watches: node.process === undefined ? 0 : watchesAt(node.process),
      cutOffSinceMs: reach.cutOffSince(node),
    }));
    outageLog.judged(observer.poll(marked, servers, world.nowMs), world.nowMs);
  }

  #finish(): unknown {
    const { world, observer, cluster } = this.#stage;
    const { members, live } = cluster;
    const healed = live.flatMap(({ view }) => (view !== undefined && members.has(view.id) ? view : []));
    const { healedMs, settledMs } = this.#convergence;
    return observer.finish({ healed, healedMs, settledMs, trueMs: world.nowMs });
  }

  #begin(): void {
    const { theme, clients } = this.#options;
    this.#stage.found((node) => {
      if (theme === "containers") this.#stage.cluster.strangers.addTwin(node);
    });
    for (let i = 0; i < clients; i++) this.#clients.start(this.#stage.random.between(0, 500));
    this.#clients.startOperator();
    this.#administrator.start();
  }

  #runUntil(untilMs: number): void {
    this.#stage.world.run(untilMs, () => this.#stage.failed);
  }

  #result(startedMs: number): SeedResult {
    const { world, network, observer, cluster, replication, outageLog, access } = this.#stage;
    const { seed } = this.#options;
    const { trace } = world;
    const { failure } = this.#stage;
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
      simulatedMs: world.nowMs,
      realMs: machineClock.now() - startedMs,
      events: world.events,
      messages: network.messages,
      membershipChanges: this.#administrator.changes,
      transfers: this.#administrator.transfers,
      faults: {
        ...Object.fromEntries(this.#nemesis.counts),
        messageLoss: network.lost,
        messageDuplication: network.duplicated,
        messageReordering: network.reordered,
        messageReplay: network.replays.count,
      },
      counts: {
        ...numbersOf(observer.summary),
        ...outageLog.counts,
        leadersRotated: this.#convergence.leadersRotated,
        nodesUnheard: cluster.hearing.unheard,
        nodesStalled: replication.stalled,
        handshakes: network.handshakes.begun,
        framesRead: network.framesRead,
        membersReplaced: cluster.decisions.replaced,
        decisionsJudged: cluster.decisions.judged,
        accessAllowed: access?.allowed ?? 0,
        accessDenied: access?.denied ?? 0,
        watchesRevoked: access?.revoked ?? 0,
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
