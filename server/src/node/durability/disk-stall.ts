import type { Logger } from "pino";
import type { Raft } from "../../raft/index.js";
import { heirOf } from "../members/leadership/heir.js";
import type { MemberList } from "../members/member-list.js";
import type { Part } from "../part.js";
import type { LogQueue } from "./log-queue.js";

/** Election timeouts by which a disk may lag before a leader hands over, and before a follower detaches. */
const LEADER_LAG_TIMEOUTS = 0.3;
const FOLLOWER_LAG_TIMEOUTS = 1;
/** The lag must also be this many times what the majority needed: equally slow disks never reach that. */
const SLOWER_FACTOR = 2;

/** What the detection of a stalled disk needs. */
export interface DiskStallParts {
  readonly raft: Pick<Raft, "awaitsDisk" | "isLeader" | "followers" | "transferLeadership" | "reportDisk">;
  readonly logQueue: Pick<LogQueue, "waitingSinceMs">;
  readonly memberList: Pick<MemberList, "priorityOf">;
  readonly logger: Logger;
  readonly tickMs: number;
  readonly electionTimeoutMs: number;
}

/**
 * Acts when a majority has committed entries that this node's disk does not finish syncing. The node cannot
 * apply them, but it still sends heartbeats and responses, so neither peers nor clients would leave it. A
 * leader therefore transfers leadership, and a follower rejects the requests that need current state.
 *
 * Nothing happens while a majority of the disks stalls, because no other node could do better.
 */
export class DiskStall implements Part {
  readonly #parts: DiskStallParts;
  /** The sync that lags. The lag is counted in ticks, so that a pause of the process does not add to it. */
  #sync: { readonly sinceMs: number; readonly majorityMs: number; lagMs: number } | undefined;

  constructor(parts: DiskStallParts) {
    this.#parts = parts;
  }

  tick(nowMs: number): void {
    const { raft, memberList, logger, electionTimeoutMs } = this.#parts;
    const lagMs = this.#measure(nowMs);
    raft.reportDisk(lagMs >= FOLLOWER_LAG_TIMEOUTS * electionTimeoutMs ? "stalled" : "working");
    if (!raft.isLeader || lagMs < LEADER_LAG_TIMEOUTS * electionTimeoutMs) return;
    const heir = heirOf(
      raft,
      (id) => memberList.priorityOf(id),
      ({ caughtUp }) => caughtUp,
    );
    if (heir === undefined || !raft.transferLeadership(heir).accepted) return;
    logger.warn(
      { peer: heir, lagMs },
      "a sync of the log has stalled: handing leadership over. See `quorate runbook slow-disk`",
    );
  }

  /** Milliseconds by which the current sync lags behind the majority; 0 unless it is much slower. */
  #measure(nowMs: number): number {
    const { raft, logQueue, tickMs } = this.#parts;
    const sinceMs = logQueue.waitingSinceMs;
    if (sinceMs === undefined || !raft.awaitsDisk) return 0;
    if (this.#sync?.sinceMs === sinceMs) this.#sync.lagMs += tickMs;
    else this.#sync = { sinceMs, majorityMs: nowMs - sinceMs, lagMs: 0 };
    const { lagMs, majorityMs } = this.#sync;
    return lagMs >= SLOWER_FACTOR * majorityMs ? lagMs : 0;
  }
}
