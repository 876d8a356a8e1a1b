import type { Logger } from "pino";
import type { Raft } from "../../../raft/index.ts";
import { nodeBounds } from "../../bounds.ts";
import type { Part } from "../../part.ts";
import type { MemberList } from "../member-list.ts";
import { SteadyMembers } from "../steady-members.ts";
import { GOOD_SCORE_MAX, type LinkSurvey } from "./link-survey.ts";
import { successorOf } from "./successor.ts";

/** Dependencies of {@link LeaderPreference}. */
export interface LeaderPreferenceParts {
  readonly self: number;
  readonly raft: Pick<Raft, "isCaughtUpLeader" | "followers" | "transferLeadership">;
  readonly memberList: Pick<MemberList, "priorityOf">;
  /** Whether a follower has enough free disk space and memory. */
  readonly hasSpace: (id: number) => boolean;
  readonly survey: Pick<LinkSurvey, "request" | "scoreOf" | "latePercentOf">;
  readonly logger: Logger;
}

/**
 * Transfers leadership to the preferred node, based on the priorities that members announce.
 *
 * Invariants:
 * - Elections are left to Raft. This class only starts leadership transfers, as an operator could.
 * - The target always has a higher priority than the leader, so leadership never moves back and forth.
 * - The target's links are not much worse than the leader's.
 * - The target must have been continuously eligible in this term for a period that doubles with each recent
 *   transfer by this node. A preferred node that keeps failing therefore causes few elections.
 */
export class LeaderPreference implements Part {
  readonly #parts: LeaderPreferenceParts;
  /** Higher-priority voters that are eligible for leadership. */
  readonly #fit = new SteadyMembers();
  /** The times of this node's recent leadership transfers. */
  #latelyMs: readonly number[] = [];
  /** Number of leadership transfers from this node to a higher-priority node. */
  transfers = 0;

  constructor(parts: LeaderPreferenceParts) {
    this.#parts = parts;
  }

  /** After a leader change, every voter's waiting period restarts. */
  leaderChanged(): void {
    this.#fit.clear();
  }

  tick(nowMs: number): void {
    const { raft, memberList, logger } = this.#parts;
    if (!raft.isCaughtUpLeader) return;
    this.#fit.observe(nowMs, this.#preferred());
    const successor = successorOf(
      raft,
      (id) => memberList.priorityOf(id),
      ({ id }) => this.#fit.has(id),
    );
    if (successor === undefined) return;
    const fitForMs = this.#fit.forMs(successor);
    this.#latelyMs = this.#latelyMs.filter((atMs) => nowMs - atMs < nodeBounds.preferenceRememberedMs);
    if (fitForMs < nodeBounds.steadyMs * 2 ** this.#latelyMs.length) return;
    if (!raft.transferLeadership(successor).accepted) return;
    // If the transfer fails, the voter's waiting period starts over.
    this.#fit.clear();
    this.#latelyMs = [...this.#latelyMs, nowMs];
    this.transfers += 1;
    const [priority, own] = [successor, this.#parts.self].map((id) => memberList.priorityOf(id));
    logger.info(
      { peer: successor, priority, own, fitForMs: Math.round(fitForMs) },
      "handing leadership over to a node of higher priority",
    );
  }

  #preferred(): number[] {
    const { self, raft, memberList, hasSpace } = this.#parts;
    const own = memberList.priorityOf(self);
    const isPreferred = (id: number): boolean => memberList.priorityOf(id) > own;
    const fit = raft
      .followers()
      .filter(
        ({ id, standing, caughtUp }) => standing === "voter" && caughtUp && isPreferred(id) && hasSpace(id),
      );
    if (fit.length > 0) this.#parts.survey.request();
    return fit.map(({ id }) => id).filter((id) => !this.#hasWorseLinks(id));
  }

  /** A voter whose links are unknown is accepted. */
  #hasWorseLinks(id: number): boolean {
    const { self, survey } = this.#parts;
    const score = Math.max(survey.scoreOf(id) ?? 0, survey.latePercentOf(id) ?? 0);
    return score > (survey.scoreOf(self) ?? 0) + GOOD_SCORE_MAX;
  }
}
