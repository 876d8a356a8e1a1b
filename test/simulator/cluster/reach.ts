import type { Network } from "../network/network.ts";
import type { Readiness } from "../network/proxy.ts";
import type { SimulationOptions } from "../run/options.ts";
import type { Process } from "../world/process.ts";
import type { World } from "../world/world.ts";
import type { SimulatedCluster } from "./cluster.ts";
import type { SimulatedNode } from "./simulated-node.ts";

/** Maximum cluster size for the exhaustive search for connected majorities. */
const NODES_MAX = 10;

/** Milliseconds within which a working majority commits an entry. */
const COMMIT_MS = 250;

interface Since {
  readonly key: string;
  readonly sinceMs: number;
}

/**
 * Tracks which processes can reach each other, and since when. This determines the progress expected of a
 * client, watch or node. It is polled periodically, and the clock restarts for a process that is slow, paused
 * or restarted.
 */
export class Reach {
  readonly #world: World;
  readonly #network: Network;
  readonly #cluster: SimulatedCluster;
  readonly #options: Pick<SimulationOptions, "syncMs" | "lossRate">;
  /** For each host, the majority that it could reach at the last check, and since when. */
  readonly #majorities = new Map<string, Since>();
  /** For each host, its process if it could not reach a majority at the last check, and since when. */
  readonly #cutOff = new Map<string, Since>();
  /** For each host, the leader and followers that it could reach at the last check, and since when. */
  readonly #led = new Map<string, Since>();
  /** For each host, the end of the leader's log at an earlier check. */
  readonly #appended = new Map<
    string,
    { readonly term: number; readonly index: number; readonly atMs: number }
  >();

  constructor(
    world: World,
    network: Network,
    cluster: SimulatedCluster,
    options: Pick<SimulationOptions, "syncMs" | "lossRate">,
  ) {
    this.#world = world;
    this.#network = network;
    this.#cluster = cluster;
    this.#options = options;
  }

  /**
   * The time since which the client could continuously reach the same healthy, fully connected majority;
   * undefined if it cannot reach one.
   */
  majoritySince(client: Process): number | undefined {
    const before = this.#majorities.get(client.host);
    const seen = this.#options.lossRate > 0 || !this.#listens(client) ? [] : this.#wellSeenBy(client);
    const choice = this.#choices(seen).find((each) => keyOf(each) === before?.key) ?? this.#choices(seen)[0];
    return this.#since(this.#majorities, client.host, choice === undefined ? undefined : keyOf(choice));
  }

  /**
   * The time since which the client could reach the same nodes, including a majority whose leader commits
   * without delay; undefined if it cannot. The client need not reach the leader. Call it once in each check.
   */
  ledSince(client: Process): number | undefined {
    const { leader } = this.#cluster;
    const view = leader?.view;
    const appended = this.#appended.get(client.host);
    const { nowMs } = this.#world;
    const isCommitted = view !== undefined && view.commitIndex >= (appended?.index ?? 0);
    if (isCommitted || appended?.term !== view?.term) {
      this.#appended.set(client.host, { term: view?.term ?? 0, index: view?.lastIndex ?? 0, atMs: nowMs });
    }
    const commits = isCommitted || nowMs - (appended?.atMs ?? nowMs) < COMMIT_MS;
    const seen = this.#options.lossRate > 0 || !this.#listens(client) ? [] : this.#wellSeenBy(client);
    const followers = seen.filter(
      (node) =>
        leader !== undefined &&
        node.view?.leader === view?.id &&
        !this.#network.lagging.has(node.name) &&
        this.#network.isIntact(node.name, leader.name) &&
        this.#network.isUnfiltered(client.host, node.name),
    );
    const isLed = commits && leader !== undefined && this.#isHealthy(leader) && this.#isMajority(followers);
    return this.#since(this.#led, client.host, isLed ? `${keyOf(followers)} ${view?.term}` : undefined);
  }

  /**
   * Returns the time at which a running node lost its path to a majority, in either direction, or undefined
   * if it has one.
   */
  cutOffSince(node: SimulatedNode): number | undefined {
    const { process } = node;
    const isCutOff =
      process !== undefined &&
      this.#runs(process) &&
      this.#isFast(node) &&
      !this.#mayBeMajority(this.#component([node]));
    return this.#since(this.#cutOff, node.name, isCutOff ? `${node.name} ${node.boots}` : undefined);
  }

  /** Returns the time since which a client has been unable to reach any node with a path to a majority. */
  lostSince(client: Process): number | undefined {
    const direct = this.#cluster.live.filter(({ name }) => this.#touches(client.host, name));
    const isLost =
      this.#listens(client) && !direct.some((node) => this.#mayBeMajority(this.#component([node])));
    return this.#since(this.#cutOff, client.host, isLost ? client.host : undefined);
  }

  /** Whether the node would pass a health check from this host, and whether it deserves to. */
  readiness(host: string, node: SimulatedNode): Readiness {
    const hasLeader = (node.view?.leader ?? 0) !== 0 && this.#mayBeMajority(this.#component([node]));
    if (!hasLeader || !this.#isHealthy(node) || !this.#sees(host, node.name)) return "unready";
    return this.#network.lagging.has(node.name) ? "lagging" : "ready";
  }

  #since(known: Map<string, Since>, host: string, key: string | undefined): number | undefined {
    if (key === undefined) {
      known.delete(host);
      return undefined;
    }
    const before = known.get(host);
    if (before?.key === key) return before.sinceMs;
    known.set(host, { key, sinceMs: this.#world.nowMs });
    return this.#world.nowMs;
  }

  #runs(process: Process): boolean {
    return process.alive && process.blockedUntilMs <= this.#world.nowMs + this.#options.syncMs;
  }

  /** Whether a client is running and reads its watches without delay. */
  #listens(client: Process): boolean {
    return this.#runs(client) && !this.#network.slowReaders.has(client);
  }

  /** Whether the node's disk currently has no faults. */
  #isFast({ disk }: SimulatedNode): boolean {
    const { slowMsMax, syncError, full, crashBefore, crashUnsynced, crashAfter } = disk.faults;
    return (
      slowMsMax <= this.#options.syncMs && syncError + full + crashBefore + crashUnsynced + crashAfter === 0
    );
  }

  #isHealthy(node: SimulatedNode): boolean {
    const { process, view, damaged, retired, leaving } = node;
    if (process === undefined || view === undefined || damaged || retired || leaving) return false;
    return this.#runs(process) && this.#isFast(node);
  }

  #wellSeenBy(client: Process): SimulatedNode[] {
    return this.#cluster.live.filter((node) => this.#isHealthy(node) && this.#sees(client.host, node.name));
  }

  /** All fully connected majorities among the nodes, largest first. */
  #choices(nodes: readonly SimulatedNode[]): SimulatedNode[][] {
    if (nodes.length === 0 || nodes.length > NODES_MAX) return [];
    const found: SimulatedNode[][] = [];
    for (let set = (1 << nodes.length) - 1; set > 0; set--) {
      const chosen = nodes.filter((_, i) => (set >> i) % 2 === 1);
      const together = chosen.every((a) => chosen.every((b) => a === b || this.#sees(a.name, b.name)));
      if (together && this.#isMajority(chosen)) found.push(chosen);
    }
    return found.sort((a, b) => b.length - a.length);
  }

  /** Whether the nodes are a majority of the voters according to every running node's configuration. */
  #isMajority(nodes: readonly SimulatedNode[]): boolean {
    return this.#electorates.every((voters) => isMajorityOf(nodes, voters));
  }

  /** Whether the nodes are a majority according to any running node's configuration. */
  #mayBeMajority(nodes: readonly SimulatedNode[]): boolean {
    return this.#electorates.some((voters) => isMajorityOf(nodes, voters));
  }

  get #electorates(): (readonly number[])[] {
    return this.#cluster.live.flatMap(({ view }) =>
      view === undefined ? [] : [view.configuration().voters],
    );
  }

  /** All nodes that can reach, or be reached from, the given nodes, directly or indirectly. */
  #component(nodes: readonly SimulatedNode[]): SimulatedNode[] {
    const found = [...nodes];
    for (const node of found) {
      for (const other of this.#cluster.nodes.values()) {
        if (!found.includes(other) && this.#touches(node.name, other.name)) found.push(other);
      }
    }
    return found;
  }

  #sees(a: string, b: string): boolean {
    return this.#network.isClear(a, b) && this.#network.isClear(b, a);
  }

  #touches(a: string, b: string): boolean {
    return !this.#network.isBlocked(a, b) || !this.#network.isBlocked(b, a);
  }
}

function isMajorityOf(nodes: readonly SimulatedNode[], voters: readonly number[]): boolean {
  return 2 * nodes.filter(({ id }) => id !== undefined && voters.includes(id)).length > voters.length;
}

function keyOf(nodes: readonly SimulatedNode[]): string {
  return nodes
    .map(({ name, boots }) => `${name} ${boots}`)
    .sort()
    .join();
}
