import { noQuorum } from "../failure.js";
import type { LeaderTracker } from "../members/leadership/leader-tracker.js";
import type { Part } from "../part.js";
import type { WatchHub } from "./watch-hub.js";

/** Dependencies of {@link LeaderlessWatches}. */
export interface LeaderlessWatchesParts {
  readonly leadership: LeaderTracker;
  readonly watches: WatchHub;
  /** The node's watches end after this many milliseconds without two-way contact with a leader. */
  readonly leaderlessMsMax: number;
}

/**
 * Ends the watches on a partitioned node, so that their clients switch to another node instead of silently
 * receiving nothing.
 */
export class LeaderlessWatches implements Part {
  readonly #leadership: LeaderTracker;
  readonly #watches: WatchHub;
  readonly #leaderlessMsMax: number;

  constructor({ leadership, watches, leaderlessMsMax }: LeaderlessWatchesParts) {
    this.#leadership = leadership;
    this.#watches = watches;
    this.#leaderlessMsMax = leaderlessMsMax;
  }

  tick(nowMs: number): void {
    const isCutOff = this.#leadership.leaderlessMs(nowMs) >= this.#leaderlessMsMax;
    if (isCutOff && this.#watches.count > 0) this.#watches.endAll("NO_QUORUM", noQuorum.message);
  }
}
