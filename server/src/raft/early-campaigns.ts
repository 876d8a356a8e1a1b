import type { RaftConfig } from "./config.js";

/** Maximum early campaigns after startup or the loss of a leader. The second is in case the first fails. */
const CAMPAIGNS_MAX = 2;

// The following are fractions of an election timeout.
/**
 * Delay before the first campaign. The other followers need time to notice the leader's loss, or they would
 * reject the pre-vote.
 */
const FIRST_DELAY = 1 / 20;
/**
 * Delay between the first campaigns of two voters, long enough for an election. Staggering them avoids split
 * votes.
 */
const TURN = 1 / 16;
/** Number of staggered campaign slots; in large clusters, the remaining voters share the last one. */
const TURNS_MAX = 4;
/** Random delay before the second campaign: time for an election on slow disks. */
const SECOND_DELAY_MIN = 1 / 5;
const SECOND_DELAY_MAX = 1 / 2;

type EarlyConfig = Pick<RaftConfig, "electionTicks" | "random">;

/**
 * Elections that start before the election timeout. When a process ends, its kernel closes its connections at
 * once, so a follower that has lost both of its connections with the leader has reason to believe that the
 * leader is gone. It may be wrong: anything between the two nodes may have cut them. Safety does not depend
 * on it, since no node votes twice in a term, and neither reads nor leases assume a time without elections;
 * the only concern is not to disturb a live leader. A node that has just started knows no leader either: in a
 * new cluster, or after all nodes were down, there is none to wait for.
 *
 * Invariants: a node considers its leader gone only because of its own connections or its own start, never
 * because of what another node says, and only until it hears from a leader again. So where a majority still
 * hears the leader, that majority refuses the pre-votes, and nothing changes. Each loss of a leader, and each
 * start, allows at most CAMPAIGNS_MAX of these campaigns, and none after a majority has refused.
 */
export class EarlyCampaigns {
  readonly #config: EarlyConfig;
  #gone = false;
  #left = 0;
  #turn = 0;

  constructor(config: EarlyConfig) {
    this.#config = config;
  }

  /**
   * Whether this node lost its leader's connections, or has just started, and has heard from no leader since.
   */
  get isLeaderGone(): boolean {
    return this.#gone;
  }

  /** Whether the next campaign starts before the election timeout. */
  get isNext(): boolean {
    return this.#left > 0;
  }

  /**
   * The leader's connections were closed, or no leader is known yet. `turn` is this node's place among the
   * remaining voters, from 0.
   */
  leaderGone(turn: number): void {
    this.#gone = true;
    this.#left = CAMPAIGNS_MAX;
    this.#turn = Math.min(turn, TURNS_MAX - 1);
  }

  /** Called when this node hears from a leader or becomes the leader. */
  leaderHeard(): void {
    this.#gone = false;
    this.#left = 0;
  }

  /** A campaign of this node begins. */
  campaigned(): void {
    if (this.#left > 0) this.#left--;
  }

  /**
   * Called after granting a pre-vote. Delays this node's next campaign as if it had just campaigned itself.
   */
  otherCampaigned(): void {
    this.#left = Math.min(this.#left, CAMPAIGNS_MAX - 1);
  }

  /**
   * Cancels the early campaigns, because this node voted for another candidate or a majority rejected it. The
   * normal election timeout applies again.
   */
  giveWay(): void {
    this.#left = 0;
  }

  /** Ticks until the next campaign; undefined to wait for an election timeout. */
  drawTimeout(): number | undefined {
    const { electionTicks, random } = this.#config;
    if (this.#left === 0) return undefined;
    if (this.#left === CAMPAIGNS_MAX) {
      return Math.ceil(FIRST_DELAY * electionTicks) + this.#turn * Math.ceil(TURN * electionTicks);
    }
    const share = SECOND_DELAY_MIN + random() * (SECOND_DELAY_MAX - SECOND_DELAY_MIN);
    return Math.ceil(share * electionTicks);
  }
}
