import { noQuorum } from "../failure.ts";
import type { LeaderTracker } from "../members/leadership/leader-tracker.ts";
import type { Part } from "../part.ts";
import type { WatchHub } from "./watch-hub.ts";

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
  readonly #parts: LeaderlessWatchesParts;

  constructor(parts: LeaderlessWatchesParts) {
    this.#parts = parts;
  }

  tick(nowMs: number): void {
    const { leadership, watches, leaderlessMsMax } = this.#parts;
    const isCutOff = leadership.leaderlessMs(nowMs) >= leaderlessMsMax;
    if (isCutOff && watches.count > 0) watches.endAll("NO_QUORUM", noQuorum.message);
  }
}
