import { violated } from "../invariants/violation.ts";
import type { Network } from "../network/network.ts";
import type { SimulationOptions } from "../run/options.ts";
import { nodeOf } from "./leader-contact-check.ts";
import { coreOf } from "./raft-view.ts";
import type { SimulatedNode } from "./simulated-node.ts";

/** Milliseconds until a new connection that hangs is closed: the reconnect delay plus two pings. */
const CLOSED_MS = 11_000;
/**
 * The allowed detection time in election timeouts: two to treat a connection as broken, one to retry, and two
 * to cancel watches.
 */
const TIMEOUTS = 5;
/** Tolerance for clock drift and event-loop delays. */
const SLACK = 1.25;

/**
 * HEALTH: if a link drops large writes and a follower acknowledges no missing entry within the detection
 * timeout, the follower is not ready and serves no watches. The leader steps down unless it has a majority
 * without that follower.
 */
export class ReplicationCheck {
  readonly #network: Network;
  readonly #stuckMsMax: number;
  /** The time at which each follower became stuck, keyed by leader, term, follower and match index. */
  #since = new Map<string, number>();
  /** Number of checks that found a follower reporting stalled replication. Used to measure coverage. */
  stalled = 0;

  constructor(network: Network, { electionTimeoutMs }: Pick<SimulationOptions, "electionTimeoutMs">) {
    this.#network = network;
    this.#stuckMsMax = (CLOSED_MS + TIMEOUTS * electionTimeoutMs) * SLACK;
  }

  poll(live: readonly SimulatedNode[], nowMs: number): void {
    const before = this.#since;
    this.#since = new Map();
    if (!this.#network.hasNarrowLinks) return;
    for (const leader of live) {
      const stuck = live.filter((follower) => {
        const key = this.#waitOf(leader, follower);
        if (key === undefined) return false;
        const sinceMs = before.get(key) ?? nowMs;
        this.#since.set(key, sinceMs);
        return nowMs - sinceMs > this.#stuckMsMax;
      });
      for (const follower of stuck) this.#checkFollower(follower);
      if (stuck.length > 0) this.#checkLeader(leader, stuck);
    }
    this.stalled += live.filter(({ process }) => process && coreOf(process)?.isStalled).length;
  }

  /**
   * Returns a key for the follower's replication position; undefined unless it is waiting for entries over a
   * link that drops large writes.
   */
  #waitOf(leader: SimulatedNode, { name, boots, view }: SimulatedNode): string | undefined {
    const core = leader.process && coreOf(leader.process);
    const progress = view && core?.progress.get(view.id);
    if (core === undefined || view === undefined || progress === undefined) return undefined;
    const follows = view.term === core.term && view.leader === core.config.id && core.isActive(progress);
    if (!follows || !this.#network.isNarrow(leader.name, name)) return undefined;
    const { matchIndex } = progress;
    return matchIndex < core.log.lastIndex ? `${core.term} ${name} ${boots} ${matchIndex}` : undefined;
  }

  #checkFollower({ name, process }: SimulatedNode): void {
    const node = process && nodeOf(process);
    if (node === undefined || (!node.readiness.ready && node.watches.leaderBoundCount === 0)) return;
    violated("HEALTH", `${name} still serves, and has received no entries for ${this.#stuckMsMax} ms`, {
      ready: node.readiness.ready,
      watches: node.watches.leaderBoundCount,
    });
  }

  #checkLeader({ name, view }: SimulatedNode, stuck: readonly SimulatedNode[]): void {
    const voters = view?.configuration().voters ?? [];
    const reached = voters.filter((voter) => !stuck.some(({ id }) => id === voter));
    if (2 * reached.length > voters.length) return;
    violated("HEALTH", `${name} still leads, and has replicated to no majority for ${this.#stuckMsMax} ms`, {
      stuck: stuck.map((node) => node.name),
    });
  }
}
