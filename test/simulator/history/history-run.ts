import { performance as machineClock } from "node:perf_hooks";
import { connect } from "#sdk";
import { SimulatedCluster } from "../cluster/cluster.ts";
import { clientAddress, peerAddress } from "../cluster/simulated-node.ts";
import { InvariantViolated } from "../invariants/index.ts";
import { violated } from "../invariants/violation.ts";
import { setCurrentNetwork } from "../network/ambient.ts";
import { Network } from "../network/network.ts";
import type { SimulationOptions } from "../run/options.ts";
import type { SeedResult } from "../run/result.ts";
import { Footprint } from "../world/footprint.ts";
import { Process } from "../world/process.ts";
import { Random } from "../world/random.ts";
import { setCurrentWorld, World } from "../world/world.ts";
import { ElectionCount } from "./election-count.ts";
import { HistoryCheck } from "./history-check.ts";
import { type Bookmark, HistoryClient, sleep } from "./history-client.ts";

/** Milliseconds for which a cluster runs, with faults, before it loses all its data. */
const ERA_MS = 8_000;
/**
 * Milliseconds within which every client must get HISTORY_CHANGED. Includes 20,000 ms for a dial to a killed
 * node to time out, and 30,000 ms for which a watch retries while it reaches only nodes with other history
 * IDs.
 */
const NOTIFY_MAX_MS = 80_000;
/** Maximum number of saved watch positions that clients try to resume from after a data loss. */
const BOOKMARKS_MAX = 3;
/**
 * The limit in sdk/src/connection/README.md: from `afterMs` after its cluster was replaced, an idle client
 * tries each endpoint at most once in `intervalMs`. It is observed for `windowMs`.
 */
const IDLE_SEARCHES = { afterMs: 30_000, intervalMs: 9_000, windowMs: 18_000 };
/** The share of data losses after which the run is long enough for that check. */
const IDLE_SHARE = 0.3;
const TRACED_EVENTS = 4_000;

/**
 * A run that tests history IDs. While clients keep running, either the cluster loses all its data and forms
 * again at the same endpoints, or the endpoints include a node of another cluster.
 */
export class HistoryRun {
  readonly #options: SimulationOptions;
  readonly #world = new World();
  readonly #random: Random;
  readonly #network: Network;
  readonly #book = new HistoryCheck();
  readonly #observer = new ElectionCount();
  readonly #bookmarks: Bookmark[] = [];
  readonly #clients: HistoryClient[] = [];
  /** Whether this run tests endpoints from two clusters, rather than a data loss. */
  readonly #mixed: boolean;
  #cluster: SimulatedCluster;
  #hasAccidents = true;
  #kills = 0;
  #wipes = 0;
  #failure: unknown;

  constructor(options: SimulationOptions) {
    this.#options = options;
    this.#random = new Random(options.seed);
    this.#mixed = this.#random.chance(0.3);
    const { latencyMs, jitterMs, encoding } = options;
    const links = { baseMs: latencyMs, jitterMs, encoding, handshakeMs: options.handshakeMs };
    this.#network = new Network(this.#world, this.#random.fork(1), links);
    setCurrentWorld(this.#world);
    setCurrentNetwork(this.#network);
    this.#cluster = this.#form(1);
  }

  run(): SeedResult {
    const startedMs = machineClock.now();
    try {
      this.#live();
    } catch (error) {
      this.#fail(error);
    } finally {
      setCurrentWorld(undefined);
      setCurrentNetwork(undefined);
    }
    return this.#result(startedMs);
  }

  #live(): void {
    this.#startClients(1);
    const idle = !this.#mixed && this.#random.chance(IDLE_SHARE) ? this.#startIdleClient() : undefined;
    // Its cluster may be replaced for good, or have a successor.
    const isIdleRejecting = this.#random.fork(6_001).chance(0.5);
    this.#accidents();
    this.#runFor(ERA_MS);
    if (!this.#mixed) {
      this.#loseEverything();
      this.#startClients(2);
      this.#runFor(ERA_MS);
      if (idle !== undefined && isIdleRejecting) this.#checkSearches(idle);
      this.#recordSuccession();
      this.#await(() => this.#clients.flatMap((client) => (client.era === 1 ? client.waiting : [])));
    }
    this.#await(() =>
      this.#clients
        .filter(({ era, history }) => era === this.#era && history === "")
        .map(({ name }) => `${name} has no history`),
    );
    this.#lookAtWhatIsStored();
    if (idle !== undefined && !isIdleRejecting) this.#checkSearches(idle);
  }

  /** Makes the new cluster the successor of the lost one, as the end of a restore does. */
  #recordSuccession(): void {
    const process = new Process("operator", this.#random.fork(7_000), 0, (error) => this.#fail(error));
    const continues = this.#clients.flatMap(({ era, history }) =>
      era === 1 && history !== "" ? history : [],
    );
    const record = async (): Promise<void> => {
      const quorate = await connect(this.#cluster.endpoints, { session: false });
      this.#book.isContinued = true;
      await quorate.raiseRevision(1, { continues }).finally(() => quorate.close());
    };
    const retry = (): Promise<void> => record().catch(() => sleep(200).then(retry));
    this.#world.after(this.#random.between(0, ERA_MS), process, "restore ends", () => void retry());
  }

  /** Starts a default client that only discovers a service, and so keeps running in the new history. */
  #startIdleClient(): Footprint {
    const process = new Process("idle", this.#random.fork(6_000), 0, (error) => this.#fail(error));
    process.footprint = new Footprint();
    const { endpoints } = this.#cluster;
    const run = async (): Promise<void> => {
      const quorate = await connect(endpoints, { onStateChange: () => undefined });
      await quorate.discover("/services/idle");
    };
    // A client that the faults keep from starting makes no dials.
    this.#world.after(ERA_MS / 2, process, "client starts", () => void run().catch(() => undefined));
    return process.footprint;
  }

  /** A search on a connection that is still open needs no dial, so its streams are counted too. */
  #checkSearches(footprint: Footprint): void {
    this.#hasAccidents = false;
    this.#runFor(IDLE_SEARCHES.afterMs);
    const dialsBefore = footprint.dials.length;
    const streamsBefore = footprint.sessionStreams;
    this.#runFor(IDLE_SEARCHES.windowMs);
    const dials = footprint.dials.length - dialsBefore;
    const streams = footprint.sessionStreams - streamsBefore;
    const max = this.#options.nodes * (1 + IDLE_SEARCHES.windowMs / IDLE_SEARCHES.intervalMs);
    if (dials > max || streams > max)
      violated("CLIENT", "an idle client looks for its replaced cluster too often", { dials, streams, max });
  }

  get #era(): number {
    return this.#mixed ? 1 : 2;
  }

  #form(era: number): SimulatedCluster {
    const { nodes } = this.#options;
    const random = this.#random.fork(1_000 * era);
    const cluster = new SimulatedCluster(
      this.#world,
      this.#network,
      random,
      this.#options,
      this.#observer,
      (error) => this.#fail(error),
    );
    const names = Array.from({ length: nodes }, (_, i) => `n${i + 1}`);
    this.#boot(cluster, names, random);
    if (this.#mixed) this.#boot(cluster, ["stranger"], random);
    return cluster;
  }

  #boot(cluster: SimulatedCluster, names: readonly string[], random: Random): void {
    const initialCluster = names.map((name) => ({ name, address: peerAddress(name) }));
    for (const name of names) {
      const node = cluster.add(name, initialCluster);
      this.#world.after(random.between(0, 2_000), undefined, "boot", () => cluster.boot(node));
    }
  }

  #startClients(era: number): void {
    const bookmarks = era === 1 ? [] : this.#random.shuffled(this.#bookmarks).slice(0, BOOKMARKS_MAX);
    for (let i = 1; i <= this.#options.clients; i++) {
      const name = `c${era}.${i}`;
      const random = this.#random.fork(100 * era + i);
      const process = new Process(name, random, this.#world.nowMs, (error) => this.#fail(error));
      const { sessionTtlMs, thinkMs } = this.#options;
      const client = new HistoryClient({
        name,
        era,
        sessionTtlMs,
        thinkMs,
        random,
        bookmarks,
        mixed: this.#mixed,
        endpoints: random.shuffled(this.#cluster.endpoints),
        session: i % 2 === 0,
        book: this.#book,
        keep: (bookmark) => {
          if (era === 1) this.#bookmarks.push(bookmark);
        },
      });
      this.#clients.push(client);
      this.#world.after(random.between(0, 2_000), process, "client starts", () => {
        client.run().catch((error: unknown) => this.#fail(error));
      });
    }
  }

  /** Kills nodes to force clients to fail over. */
  #accidents(): void {
    this.#world.after(this.#random.exponential(2_500), undefined, "accident", () => {
      if (!this.#hasAccidents) return;
      const { live } = this.#cluster;
      if (live.length > 0) {
        const node = this.#random.pick(live);
        this.#kills++;
        this.#cluster.killForAWhile(node, this.#random.chance(0.5), this.#random.between(50, 1_500));
      }
      this.#accidents();
    });
  }

  /** Wipes all disks at once. The nodes then bootstrap a new cluster with the same addresses and token. */
  #loseEverything(): void {
    const lost = this.#cluster;
    lost.supervising = false;
    for (const node of lost.nodes.values()) {
      lost.kill(node, true);
      node.retired = true;
    }
    this.#wipes++;
    this.#book.ended(1, this.#world.nowMs);
    this.#cluster = this.#form(2);
  }

  /** Checks that each cluster stores only values written by clients with its history ID. */
  #lookAtWhatIsStored(): void {
    const pending = new Set<string>();
    for (const { name } of this.#cluster.nodes.values()) {
      const process = new Process(
        `look-${name}`,
        this.#random.fork(5_000 + pending.size),
        this.#world.nowMs,
        (error) => this.#fail(error),
      );
      pending.add(name);
      this.#world.runIn(process, () => {
        this.#lookAt(name).then(
          () => pending.delete(name),
          (error: unknown) => this.#fail(error),
        );
      });
    }
    this.#await(() => [...pending].map((name) => `a look at what ${name} stores`));
  }

  async #lookAt(name: string): Promise<void> {
    for (;;) {
      const quorate = await connect(clientAddress(name), { session: false, followLeader: false });
      try {
        const { nodes } = await quorate.list("/h");
        const client = { name: `look-${name}`, era: this.#era, history: quorate.historyId ?? "" };
        for (const { entry } of nodes)
          if (entry !== undefined) this.#book.seen(client, entry.text(), "a look");
        return;
      } catch (error) {
        if (error instanceof InvariantViolated) throw error;
        await sleep(200);
      } finally {
        await quorate.close();
      }
    }
  }

  #runFor(ms: number): void {
    this.#world.run(this.#world.nowMs + ms, () => this.#failure !== undefined);
  }

  #await(missing: () => readonly string[]): void {
    const deadlineMs = this.#world.nowMs + NOTIFY_MAX_MS;
    while (this.#failure === undefined && missing().length > 0) {
      if (this.#world.nowMs >= deadlineMs)
        throw new NotLive(`${missing().join("; ")}\n${this.#cluster.describe()}`);
      this.#runFor(250);
    }
  }

  #fail(error: unknown): void {
    this.#failure ??= error;
  }

  #result(startedMs: number): SeedResult {
    const { trace } = this.#world;
    const failure = this.#failure;
    const invariant =
      failure instanceof InvariantViolated
        ? failure.invariant
        : failure instanceof NotLive
          ? "LIVE"
          : "UNEXPECTED";
    const answers = this.#clients.reduce((sum, client) => sum + client.answers, 0);
    return {
      seed: this.#options.seed,
      options: this.#options,
      traceHash: trace.hash,
      violation:
        failure === undefined
          ? undefined
          : {
              invariant,
              message: failure instanceof Error ? failure.message : String(failure),
              details: failure instanceof InvariantViolated ? JSON.stringify(failure.details) : "",
              stack: failure instanceof Error ? (failure.stack ?? "") : "",
              trace: trace.last(TRACED_EVENTS),
            },
      simulatedMs: this.#world.nowMs,
      realMs: machineClock.now() - startedMs,
      events: this.#world.events,
      messages: this.#network.messages,
      membershipChanges: 0,
      transfers: 0,
      faults: { kill: this.#kills, wipe: this.#wipes },
      counts: { operationsOk: answers, elections: this.#observer.count, historiesLost: this.#wipes },
    };
  }
}

/**
 * LIVE: clients of a past history get HISTORY_CHANGED in time, and clients that start in the new history are
 * served.
 */
class NotLive extends Error {
  override readonly name = "NotLive";
}
