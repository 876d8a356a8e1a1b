import type { Logger } from "pino";
import type { Raft } from "../../../raft/index.ts";
import type { Part } from "../../part.ts";
import { BAD_SCORE_MIN, GOOD_SCORE_MAX, type LinkSurvey } from "./link-survey.ts";

/** A commit is slow if it takes this many election timeouts. */
const SLOW_TIMEOUTS = 0.25;
/** Commits must have been slow for this many election timeouts in total. */
const OVERDUE_TIMEOUTS = 1;
/** Slow commits are forgotten after this many election timeouts without one. */
const MEMORY_TIMEOUTS = 10;
/** Milliseconds between two warnings. */
const WARNING_INTERVAL_MS = 60_000;

/** Another voter must score this many times better. With equal loss, scores differ threefold by chance. */
const SCORE_RATIO_MIN = 8;

/** Dependencies of {@link BadLinkWarning}. */
export interface BadLinkWarningParts {
  readonly self: number;
  readonly raft: Pick<Raft, "isLeader" | "followers"> & {
    status(): { readonly lastIndex: number; readonly commitIndex: number };
  };
  readonly survey: Pick<LinkSurvey, "request" | "scoreOf">;
  readonly logger: Logger;
  readonly tickMs: number;
  readonly electionTimeoutMs: number;
}

/**
 * Warns when commits are slow because of the leader's own links. Enough heartbeats pass a link
 * that loses packets to prevent an election, while the entries wait for retransmissions.
 *
 * It leaves the transfer to the operator. Probes cannot tell a faulty link from a saturated one, and the load
 * would follow the leadership.
 */
export class BadLinkWarning implements Part {
  readonly #parts: BadLinkWarningParts;
  #clockMs = 0;
  /** The end of the log at an earlier tick, until that is committed. */
  #pending = { index: 0, sinceMs: 0 };
  /** The total time for which a commit was slow, and when one last was. */
  #overdueMs = 0;
  #slowAtMs = 0;
  #nextWarningMs = 0;

  constructor(parts: BadLinkWarningParts) {
    this.#parts = parts;
  }

  leaderChanged(): void {
    this.#pending = { index: 0, sinceMs: this.#clockMs };
    this.#overdueMs = 0;
  }

  tick(_nowMs: number, ticks = 1): void {
    const { raft, survey, tickMs, electionTimeoutMs } = this.#parts;
    if (!raft.isLeader) return;
    this.#clockMs += ticks * tickMs;
    const { lastIndex, commitIndex } = raft.status();
    if (commitIndex >= this.#pending.index) this.#pending = { index: lastIndex, sinceMs: this.#clockMs };
    if (this.#clockMs - this.#pending.sinceMs >= SLOW_TIMEOUTS * electionTimeoutMs) {
      this.#overdueMs += tickMs;
      this.#slowAtMs = this.#clockMs;
      survey.request();
    } else if (this.#clockMs - this.#slowAtMs >= MEMORY_TIMEOUTS * electionTimeoutMs) this.#overdueMs = 0;
    if (this.#overdueMs >= OVERDUE_TIMEOUTS * electionTimeoutMs && this.#clockMs >= this.#nextWarningMs)
      this.#warn();
  }

  #warn(): void {
    const { self, raft, survey, logger } = this.#parts;
    const latePercent = survey.scoreOf(self) ?? 0;
    if (latePercent < BAD_SCORE_MIN) return;
    const scoreMax = Math.min(GOOD_SCORE_MAX, latePercent / SCORE_RATIO_MIN);
    const better = raft.followers().find(({ id }) => (survey.scoreOf(id) ?? 100) <= scoreMax);
    if (better === undefined) return;
    this.#nextWarningMs = this.#clockMs + WARNING_INTERVAL_MS;
    logger.warn(
      { peer: better.id, latePercent },
      "commits are slow because this node's links lose or delay packets. Unless load saturates them, check its network and transfer the leadership",
    );
  }
}
