import type { Logger } from "pino";
import { type FollowerStatus, idText, type Raft } from "../../raft/index.ts";
import { nodeBounds } from "../bounds.ts";
import type { Part } from "../part.ts";
import type { AdministeredChange, Administration } from "./administration.ts";
import type { MemberList } from "./member-list.ts";
import { SteadyMembers } from "./steady-members.ts";

/** The dependencies of `Autopilot`. */
export interface AutopilotParts {
  readonly raft: Pick<Raft, "isCaughtUpLeader" | "followers" | "configuration">;
  readonly memberList: Pick<MemberList, "seeksVote">;
  readonly administration: Pick<Administration, "change">;
  /** Milliseconds of silence after which a voter may be removed; 0 for never. */
  readonly removeDeadAfterMs: number;
  readonly logger: Logger;
}

/**
 * Makes routine membership changes automatically: promotes learners that are meant to vote, removes dead
 * voters that were replaced, and replaces members that have lost their data.
 *
 * Invariants:
 * - Its requests are checked like an operator's: it never costs the cluster its majority.
 * - It requests one change at a time, and only while this node is a leader that is up to date.
 * - A member is promoted only after it has kept up with the log, and removed or replaced only after it was
 *   silent, for long enough without a break in this leadership.
 * - It removes a voter only from an even number. So the cluster tolerates as many failures as before, and
 *   another member must be promoted before the next removal.
 */
export class Autopilot implements Part {
  readonly #parts: AutopilotParts;
  /** Learners that are meant to be promoted and are ready for promotion. */
  readonly #ready = new SteadyMembers();
  /** Voters that do not respond. */
  readonly #silent = new SteadyMembers();
  /** Voters and learners that do not respond. */
  readonly #absent = new SteadyMembers();
  #isRequestPending = false;
  #nextMs = 0;
  #lastRejection = "";
  /** How many members this node promoted. */
  promotions = 0;
  /** How many members this node removed. */
  removals = 0;
  /** How many members this node replaced. */
  replacements = 0;

  constructor(parts: AutopilotParts) {
    this.#parts = parts;
  }

  leaderChanged(): void {
    this.#ready.clear();
    this.#silent.clear();
    this.#absent.clear();
  }

  tick(nowMs: number): void {
    const { raft, memberList, removeDeadAfterMs } = this.#parts;
    if (!raft.isCaughtUpLeader) return;
    const followers = raft.followers();
    const those = (are: (follower: FollowerStatus) => boolean) => followers.filter(are).map(({ id }) => id);
    this.#ready.observe(
      nowMs,
      those(({ id, standing, caughtUp }) => standing === "learner" && caughtUp && memberList.seeksVote(id)),
    );
    this.#silent.observe(
      nowMs,
      those(({ standing, active }) => standing === "voter" && !active),
    );
    this.#absent.observe(
      nowMs,
      those(({ active }) => !active),
    );
    if (this.#isRequestPending || nowMs < this.#nextMs) return;
    const learner = this.#ready.find(nodeBounds.steadyMs);
    const dead = removeDeadAfterMs > 0 ? this.#silent.find(removeDeadAfterMs) : undefined;
    if (learner !== undefined) this.#promote(learner, nowMs);
    else if (dead !== undefined && this.#hasSpareVoter) this.#remove(dead, nowMs);
  }

  /**
   * Replaces a member whose node came back without data. Returns undefined if the replacement was requested,
   * or else the reason why it must wait.
   */
  replace(id: number, nowMs: number): string | undefined {
    const silentForMs = Math.round(this.#absent.forMs(id));
    if (silentForMs < nodeBounds.steadyMs) return `it must be silent for ${nodeBounds.steadyMs / 1_000} s`;
    if (this.#isRequestPending) return "another membership change is in progress";
    const value = { $typeName: "quorate.v1.ReplaceMemberRequest", member: idText(id) } as const;
    this.#request({ case: "replace", value }, { peer: id, silentForMs }, nowMs, () => {
      this.replacements += 1;
      return "replaced a member that has lost its data with a learner (--auto-replace)";
    });
    return undefined;
  }

  /** Whether removing one voter would leave the cluster's fault tolerance unchanged. */
  get #hasSpareVoter(): boolean {
    const voters = this.#parts.raft.configuration.members.filter(({ role }) => role === "voter");
    return voters.length % 2 === 0;
  }

  #promote(id: number, nowMs: number): void {
    const facts = { peer: id, keptUpForMs: Math.round(this.#ready.forMs(id)) };
    const value = { $typeName: "quorate.v1.PromoteMemberRequest", member: idText(id) } as const;
    this.#request({ case: "promote", value }, facts, nowMs, () => {
      this.promotions += 1;
      return "promoted a learner to a voter after it caught up with the log (--promotion automatic)";
    });
  }

  #remove(id: number, nowMs: number): void {
    const facts = { peer: id, silentForMs: Math.round(this.#silent.forMs(id)) };
    const value = { $typeName: "quorate.v1.RemoveMemberRequest", member: idText(id) } as const;
    this.#request({ case: "remove", value }, facts, nowMs, () => {
      this.removals += 1;
      return "removed a voter that was unreachable for too long and has been replaced";
    });
  }

  /** Requests a change. On success, `done` increments its counter and returns the log message. */
  #request(change: AdministeredChange, facts: object, nowMs: number, done: () => string): void {
    const { administration, logger } = this.#parts;
    this.#isRequestPending = true;
    this.#nextMs = nowMs + nodeBounds.autopilotRetryMs;
    administration.change(change, (outcome) => {
      this.#isRequestPending = false;
      if (outcome.kind === "done") {
        logger.info(facts, done());
      } else if (outcome.message !== this.#lastRejection) {
        // Logged once, however often the change is retried.
        this.#lastRejection = outcome.message;
        logger.warn({ ...facts, reason: outcome.message }, `cannot ${change.case} a member yet`);
      }
    });
  }
}
