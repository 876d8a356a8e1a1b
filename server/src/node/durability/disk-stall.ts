import type { Logger } from "pino";
import type { Raft } from "../../raft/index.js";
import { heirOf } from "../members/leadership/heir.js";
import type { MemberList } from "../members/member-list.js";
import type { Part } from "../part.js";

/** Election timeouts by which a disk may lag before a leader hands over, and before a follower detaches. */
const LEADER_LAG_TIMEOUTS = 0.3;
const FOLLOWER_LAG_TIMEOUTS = 1;
/** The lag must also be this many times what the majority needed: equally slow disks never reach that. */
const SLOWER_FACTOR = 2;
/** Election timeouts of lag that always suffice: the majority may have been slow because of an outage. */
const LAG_TIMEOUTS_MAX = 5;

/** When a log index reached its values. It holds at most one mark for each entry that is not applicable. */
class IndexTimes {
  readonly #marks: { readonly index: number; readonly atMs: number }[] = [];

  note(index: number, atMs: number): void {
    // The log was truncated.
    while ((this.#marks.at(-1)?.index ?? 0) > index) this.#marks.pop();
    if (this.#marks.at(-1)?.index !== index) this.#marks.push({ index, atMs });
  }

  /** When it first exceeded `index`, if it has. Forgets the earlier marks. */
  passedMs(index: number): number | undefined {
    while (this.#marks[0] !== undefined && this.#marks[0].index <= index) this.#marks.shift();
    return this.#marks[0]?.atMs;
  }
}

/** What the detection of a stalled disk needs. */
export interface DiskStallParts {
  readonly raft: Pick<
    Raft,
    "status" | "applicableIndex" | "isLeader" | "followers" | "transferLeadership" | "reportDisk"
  >;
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
  readonly #appended = new IndexTimes();
  readonly #committed = new IndexTimes();
  /** Advances by ticks, so that a pause of the process does not add to the lag. */
  #clockMs = 0;

  constructor(parts: DiskStallParts) {
    this.#parts = parts;
  }

  tick(): void {
    const { raft, memberList, logger, electionTimeoutMs } = this.#parts;
    const lagMs = this.#measure();
    raft.reportDisk(lagMs >= FOLLOWER_LAG_TIMEOUTS * electionTimeoutMs ? "stalled" : "working");
    if (!raft.isLeader || lagMs < LEADER_LAG_TIMEOUTS * electionTimeoutMs) return;
    const { commitIndex } = raft.status();
    const heir = heirOf(
      raft,
      (id) => memberList.priorityOf(id),
      // A follower whose disk has stalled as well still counts as caught up, for some entries.
      ({ caughtUp, matchIndex }) => caughtUp && matchIndex >= commitIndex,
    );
    if (heir === undefined || !raft.transferLeadership(heir).accepted) return;
    logger.warn(
      { peer: heir, lagMs },
      "a sync of the log has stalled: handing leadership over. See `quorate runbook slow-disk`",
    );
  }

  /**
   * Milliseconds for which the oldest entry that is not durable here has been committed; 0 unless this disk
   * is much slower than the majority.
   */
  #measure(): number {
    const { raft, tickMs, electionTimeoutMs } = this.#parts;
    const { lastIndex, commitIndex } = raft.status();
    this.#clockMs += tickMs;
    this.#appended.note(lastIndex, this.#clockMs);
    this.#committed.note(commitIndex, this.#clockMs);
    const appendedMs = this.#appended.passedMs(raft.applicableIndex);
    const committedMs = this.#committed.passedMs(raft.applicableIndex);
    if (appendedMs === undefined || committedMs === undefined) return 0;
    const lagMs = this.#clockMs - committedMs;
    const majorityMs = committedMs - appendedMs;
    return lagMs >= Math.min(SLOWER_FACTOR * majorityMs, LAG_TIMEOUTS_MAX * electionTimeoutMs) ? lagMs : 0;
  }
}
