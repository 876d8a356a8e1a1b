import type { RaftConfig } from "./config.ts";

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
const SLOT_DELAY = 1 / 16;
/** Number of staggered campaign slots; in large clusters, the remaining voters share the last one. */
const SLOTS_MAX = 4;
/** Bounds of the random delay before the second campaign, which leaves time for an election on slow disks. */
const SECOND_DELAY_MIN = 1 / 5;
const SECOND_DELAY_MAX = 1 / 2;

type EarlyConfig = Pick<RaftConfig, "electionTicks" | "random">;

/**
 * Schedules campaigns that start before the election timeout. The kernel closes a process's connections as
 * soon as it exits, so a follower that loses both connections with the leader suspects that the leader is
 * dead. The suspicion may be wrong, since the network can also break connections. Safety is unaffected: no
 * node votes twice in a term, and neither reads nor leases assume a period without elections. The only
 * concern is not to disrupt a live leader. A node that has just started also campaigns early, because a new
 * or fully restarted cluster has no leader to wait for.
 *
 * Invariants: a node suspects the leader only because of its own connections or its own startup, never
 * because of another node's report, and only until it next hears from a leader. So if a majority still hears
 * from the leader, it rejects the pre-votes and nothing changes. Each leader loss or startup allows at most
 * CAMPAIGNS_MAX early campaigns, and none after a majority has rejected one.
 */
export class EarlyCampaigns {
  readonly #config: EarlyConfig;
  #gone = false;
  #left = 0;
  #slot = 0;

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
   * Called when the leader's connections close, or at startup. `rank` is this node's zero-based rank among
   * the remaining voters.
   */
  leaderGone(rank: number): void {
    this.#gone = true;
    this.#left = CAMPAIGNS_MAX;
    this.#slot = Math.min(rank, SLOTS_MAX - 1);
  }

  /** Called when this node hears from a leader or becomes the leader. */
  leaderAlive(): void {
    this.#gone = false;
    this.#left = 0;
  }

  /** Records that this node has started a campaign. */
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

  /**
   * Returns the number of ticks until the next early campaign, or undefined to use the normal election
   * timeout.
   */
  drawTimeout(): number | undefined {
    const { electionTicks, random } = this.#config;
    if (this.#left === 0) return undefined;
    if (this.#left === CAMPAIGNS_MAX) {
      return Math.ceil(FIRST_DELAY * electionTicks) + this.#slot * Math.ceil(SLOT_DELAY * electionTicks);
    }
    const share = SECOND_DELAY_MIN + random() * (SECOND_DELAY_MAX - SECOND_DELAY_MIN);
    return Math.ceil(share * electionTicks);
  }
}
