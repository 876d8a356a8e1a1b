import type { Logger } from "pino";
import type { Raft } from "../../../raft/index.js";
import type { Part } from "../../part.js";
import type { MemberList } from "../member-list.js";
import { BAD_SCORE_MIN, GOOD_SCORE_MAX, type LinkSurvey } from "./link-survey.js";
import { successorOf } from "./successor.js";

/** A commit is slow if it takes this many election timeouts. */
const SLOW_TIMEOUTS = 0.25;
/** Commits must have been slow for this many election timeouts in total. */
const OVERDUE_TIMEOUTS = 1;
/** Slow commits are forgotten after this many election timeouts without one. */
const MEMORY_TIMEOUTS = 10;
/**
 * Election timeouts between two attempts. A transfer over a bad link can fail, and blocks writes meanwhile.
 */
const RETRY_TIMEOUTS = 3;

/**
 * The successor's score must be this many times better. With equal loss, scores differ threefold by chance.
 */
const SCORE_RATIO_MIN = 8;

/** Dependencies of {@link BadLinkHandOver}. */
export interface BadLinkHandOverParts {
  readonly self: number;
  readonly raft: Pick<Raft, "isLeader" | "followers" | "transferLeadership"> & {
    status(): { readonly lastIndex: number; readonly commitIndex: number };
  };
  readonly memberList: Pick<MemberList, "priorityOf">;
  readonly survey: Pick<LinkSurvey, "request" | "scoreOf">;
  /** Whether a follower has enough free disk space and memory. */
  readonly hasSpace: (id: number) => boolean;
  readonly logger: Logger;
  readonly tickMs: number;
  readonly electionTimeoutMs: number;
}

/**
 * Transfers leadership when commits are slow because of the leader's own links. Enough heartbeats pass a link
 * that loses packets to prevent an election, while the entries wait for retransmissions.
 *
 * Invariant: leadership moves only if commits have been slow, the leader's links are bad, and another voter's
 * are good. Load, slow disks and equal loss on all links meet at most two of these conditions.
 */
export class BadLinkHandOver implements Part {
  readonly #parts: BadLinkHandOverParts;
  #clockMs = 0;
  /** The end of the log at an earlier tick, until that is committed. */
  #pending = { index: 0, sinceMs: 0 };
  /** The total time for which a commit was slow, and when one last was. */
  #overdueMs = 0;
  #slowAtMs = 0;
  #nextAttemptMs = 0;

  constructor(parts: BadLinkHandOverParts) {
    this.#parts = parts;
  }

  leaderChanged(): void {
    this.#pending = { index: 0, sinceMs: this.#clockMs };
    this.#overdueMs = 0;
  }

  tick(): void {
    const { raft, survey, tickMs, electionTimeoutMs } = this.#parts;
    if (!raft.isLeader) return;
    this.#clockMs += tickMs;
    const { lastIndex, commitIndex } = raft.status();
    if (commitIndex >= this.#pending.index) this.#pending = { index: lastIndex, sinceMs: this.#clockMs };
    if (this.#clockMs - this.#pending.sinceMs >= SLOW_TIMEOUTS * electionTimeoutMs) {
      this.#overdueMs += tickMs;
      this.#slowAtMs = this.#clockMs;
      survey.request();
    } else if (this.#clockMs - this.#slowAtMs >= MEMORY_TIMEOUTS * electionTimeoutMs) this.#overdueMs = 0;
    if (this.#overdueMs >= OVERDUE_TIMEOUTS * electionTimeoutMs && this.#clockMs >= this.#nextAttemptMs)
      this.#handOver();
  }

  #handOver(): void {
    const { self, raft, memberList, survey, hasSpace, logger, electionTimeoutMs } = this.#parts;
    const latePercent = survey.scoreOf(self) ?? 0;
    if (latePercent < BAD_SCORE_MIN) return;
    const successor = successorOf(
      raft,
      (id) => memberList.priorityOf(id),
      ({ id, matchIndex }) =>
        (survey.scoreOf(id) ?? 100) <= Math.min(GOOD_SCORE_MAX, latePercent / SCORE_RATIO_MIN) &&
        hasSpace(id) &&
        matchIndex >= raft.status().commitIndex,
    );
    if (successor === undefined || !raft.transferLeadership(successor).accepted) return;
    this.#nextAttemptMs = this.#clockMs + RETRY_TIMEOUTS * electionTimeoutMs;
    logger.warn(
      { peer: successor, latePercent },
      "commits are slow because this node's links lose or delay packets: handing leadership over. Check its network",
    );
  }
}
