import type { Logger } from "pino";
import type { Raft } from "../../raft/index.ts";
import { successorOf } from "../members/leadership/successor.ts";
import type { MemberList } from "../members/member-list.ts";
import type { Part } from "../part.ts";
import { IndexTimes } from "./index-times.ts";
import type { StateProgress } from "./state-progress.ts";

/**
 * The disk lag, in election timeouts, at which a leader transfers leadership, and at which a follower rejects
 * requests that need current state.
 */
const LEADER_LAG_TIMEOUTS = 0.3;
const FOLLOWER_LAG_TIMEOUTS = 1;
/**
 * The lag must also exceed the majority's commit time by this factor, so that equally slow disks do not count
 * as stalled.
 */
const SLOWER_FACTOR = 2;
/**
 * The lag, in election timeouts, that counts as a stall even if the majority was slow too, as after an
 * outage.
 */
const LAG_TIMEOUTS_MAX = 5;

/** The dependencies of the disk stall detector. */
export interface DiskStallParts {
  readonly raft: Pick<
    Raft,
    "status" | "applicableIndex" | "isLeader" | "followers" | "transferLeadership" | "reportDisk"
  >;
  readonly memberList: Pick<MemberList, "priorityOf">;
  readonly stateProgress: Pick<StateProgress, "isWriterStalled" | "applyPendingMs">;
  /** A follower that has lost its files applies no entries either. */
  readonly files: { readonly isLost: boolean };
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
 *
 * The same applies to a node that cannot apply entries because its state is not being written. A leader does
 * not know whether its followers can, so it waits between such transfers, and tries each follower in turn.
 */
export class DiskStall implements Part {
  readonly #parts: DiskStallParts;
  readonly #appended = new IndexTimes();
  readonly #committed = new IndexTimes();
  /** This clock advances only on ticks, so that a process pause does not count as lag. */
  #clockMs = 0;
  #nextStateTransferMs = 0;
  /** The followers already tried as leadership transfer targets since this node's state writer stalled. */
  readonly #tried = new Set<number>();

  constructor(parts: DiskStallParts) {
    this.#parts = parts;
  }

  tick(_nowMs: number, ticks = 1): void {
    const { raft, stateProgress, files, tickMs, electionTimeoutMs } = this.#parts;
    this.#clockMs += ticks * tickMs;
    const lagMs = this.#measure();
    const { isWriterStalled } = stateProgress;
    raft.reportDisk(
      files.isLost || isWriterStalled || lagMs >= FOLLOWER_LAG_TIMEOUTS * electionTimeoutMs
        ? "stalled"
        : "working",
    );
    if (!isWriterStalled) this.#tried.clear();
    if (!raft.isLeader) return;
    if (lagMs >= LEADER_LAG_TIMEOUTS * electionTimeoutMs) this.#handOver("a sync of the log", lagMs);
    else if (isWriterStalled && this.#clockMs >= this.#nextStateTransferMs) {
      const successor = this.#handOver("a write of the state", Math.round(stateProgress.applyPendingMs));
      if (successor === undefined) return;
      this.#tried.add(successor);
      this.#nextStateTransferMs = this.#clockMs + LAG_TIMEOUTS_MAX * electionTimeoutMs;
    }
  }

  /** Returns the successor, if a transfer has begun. */
  #handOver(stalled: string, lagMs: number): number | undefined {
    const { raft, memberList, logger } = this.#parts;
    const { commitIndex } = raft.status();
    const successor = successorOf(
      raft,
      (id) => memberList.priorityOf(id),
      // Check the match index too: `caughtUp` ignores the newest entries, so it can hold for a follower whose
      // disk has just stalled.
      ({ id, caughtUp, matchIndex }) => caughtUp && matchIndex >= commitIndex && !this.#tried.has(id),
    );
    if (successor === undefined) this.#tried.clear();
    if (successor === undefined || !raft.transferLeadership(successor).accepted) return undefined;
    logger.warn(
      { peer: successor, lagMs },
      `${stalled} has stalled: handing leadership over. See \`quorate runbook slow-disk\``,
    );
    return successor;
  }

  /**
   * Returns the milliseconds since the oldest entry not yet durable on this node was committed. Returns 0
   * unless this node's disk is much slower than the majority's.
   */
  #measure(): number {
    const { raft, electionTimeoutMs } = this.#parts;
    const { lastIndex, commitIndex } = raft.status();
    this.#appended.record(lastIndex, this.#clockMs);
    this.#committed.record(commitIndex, this.#clockMs);
    const appendedMs = this.#appended.passedMs(raft.applicableIndex);
    const committedMs = this.#committed.passedMs(raft.applicableIndex);
    if (appendedMs === undefined || committedMs === undefined) return 0;
    const lagMs = this.#clockMs - committedMs;
    const majorityMs = committedMs - appendedMs;
    return lagMs >= Math.min(SLOWER_FACTOR * majorityMs, LAG_TIMEOUTS_MAX * electionTimeoutMs) ? lagMs : 0;
  }
}
