import type { AdministerResponse } from "#proto";
import type { Member, Raft } from "../../raft/index.ts";
import { type AdministeredChange, forwardChange, isNotUnderstood } from "../../transport/administration.ts";
import { isRemoval } from "../../transport/handshake.ts";
import type { PeerLink } from "../../transport/peer-link.ts";
import { changeRejected, type Failure, filesLost, noQuorum, stopping } from "../failure.ts";
import type { Part } from "../part.ts";
import type { ReadCallback } from "../requests/reads.ts";
import { type Decided, fromWire, namedBy, toWire } from "./administration-codec.ts";
import { decide, findMember, type Missing, unknown, unsettled } from "./administrative-decision.ts";
import type { MemberList } from "./member-list.ts";
import { versionProblem } from "./version-problem.ts";

export type { AdministeredChange } from "../../transport/administration.ts";

/** Called once: with the id of the changed member or the new leader, or with a failure. */
export type AdministeredDone = (
  outcome: { readonly kind: "done"; readonly memberId: number } | Failure,
) => void;

/** The dependencies of `Administration`. */
export interface AdministrationParts {
  readonly self: number;
  readonly raft: Raft;
  readonly memberList: MemberList;
  /** Whether this node has lost its log or its state file. */
  readonly files: { readonly isLost: boolean };
  readonly appliedIndex: () => number;
  /** Calls `done` once this node has applied every write that any node acknowledged before the call. */
  readonly read: (done: ReadCallback) => void;
  readonly link: (peer: number) => PeerLink | undefined;
  /** Called when Raft has work to do. */
  readonly schedule: () => void;
  /** Timeout for a change that has been started, in milliseconds. */
  readonly timeoutMs: number;
}

interface Wait {
  readonly change: AdministeredChange;
  readonly decision: Decided;
  readonly giveUpAtMs: number;
  readonly done: AdministeredDone;
}

/** A requested change that is not decided yet. */
interface PendingChange {
  /** Whether the change removes this node. */
  readonly removesSelf: boolean;
  readonly done: AdministeredDone;
}

/**
 * Handles requests for membership changes and leadership transfers. The leader, which may be another node,
 * decides on each request. This node responds once it has applied the result.
 */
export class Administration implements Part {
  readonly #parts: AdministrationParts;
  #waits: Wait[] = [];
  /** Changes that the leader is deciding, or that wait for a read of the committed configuration. */
  readonly #pending = new Set<PendingChange>();

  constructor(parts: AdministrationParts) {
    this.#parts = parts;
  }

  /**
   * Requests a change, and calls `respond` once this node has applied it or it has failed. Only the leader
   * decides on the change and looks up the member. A member is reported as missing only on the basis of a
   * committed configuration, because the leader's latest one may never commit.
   */
  change(change: AdministeredChange, respond: AdministeredDone): void {
    const { self, memberList } = this.#parts;
    const removesSelf =
      change.case === "remove" &&
      findMember(memberList.applied.configuration, change.value.member)?.id === self;
    const pending: PendingChange = { removesSelf, done: respond };
    this.#pending.add(pending);
    // Completes only once: a removed node may respond before the leader's decision arrives.
    const done: AdministeredDone = (outcome) => {
      if (this.#pending.delete(pending)) respond(outcome);
    };
    this.#decideAnywhere(change, (decision) => {
      switch (decision.kind) {
        case "failure":
          done(decision);
          return;
        case "missing":
          this.#reportMissing(decision.named, done);
          return;
        case "decided":
          if (this.#pending.delete(pending)) this.#wait(change, decision, respond);
      }
    });
  }

  #reportMissing(named: string, done: AdministeredDone): void {
    const { memberList, read } = this.#parts;
    read((failure) => {
      const isCommitted = findMember(memberList.applied.configuration, named) !== undefined;
      if (failure !== undefined) done(failure);
      else done(isCommitted ? unsettled(named) : unknown(named));
    });
  }

  #decideAnywhere(
    change: AdministeredChange,
    decided: (decision: Decided | Missing | Failure) => void,
  ): void {
    const { raft, self, link, timeoutMs } = this.#parts;
    const { leader } = raft;
    if (leader === self) this.#decide(change, decided);
    else {
      const leaderLink = leader === 0 ? undefined : link(leader);
      // Without a connection to the leader the request is never sent, so it is known to have had no effect.
      if (leaderLink === undefined || !leaderLink.isConnected) decided(noQuorum);
      else
        forwardChange(leaderLink, change, timeoutMs).then(
          (response) => decided(fromWire(response, namedBy(change))),
          (error: unknown) => {
            // The leader rejects the calls of a removed node, and only a committed entry removes one.
            if (isRemoval(error, leaderLink.handshake)) this.removed();
            decided(isNotUnderstood(error) ? olderLeader : noResponse(error));
          },
        );
    }
  }

  /** Handles a change forwarded by another node. */
  handleForwarded(change: AdministeredChange, respond: (response: AdministerResponse) => void): void {
    this.#decide(change, (decision) => respond(toWire(decision)));
  }

  #decide(change: AdministeredChange, decided: (decision: Decided | Missing | Failure) => void): void {
    const { raft, self, read } = this.#parts;
    const { term } = raft;
    const decision = this.#decideAsLeader(change);
    if (change.case !== "transfer" || decision.kind !== "decided" || decision.memberId !== self) {
      decided(decision);
      return;
    }
    // A transfer to the leader itself changes nothing, but a deposed leader must not report it as done. So it
    // is confirmed by a read index that was requested after the call and granted in this very term.
    read((failure) => {
      if (failure !== undefined) decided(failure);
      else decided(raft.isLeader && raft.term === term ? decision : noQuorum);
    });
  }

  #decideAsLeader(change: AdministeredChange): Decided | Missing | Failure {
    const { raft, self, memberList, schedule } = this.#parts;
    if (this.#parts.files.isLost && change.case !== "transfer") return changeRejected(filesLost.message);
    const versionFailure = raft.isLeader ? versionProblem(raft, memberList, change) : undefined;
    if (versionFailure !== undefined) return versionFailure;
    const decision = decide(raft, self, change, (id) => memberList.priorityOf(id));
    schedule();
    return decision.kind === "decided" ? { ...decision, term: raft.term } : decision;
  }

  #wait(change: AdministeredChange, decision: Decided, done: AdministeredDone): void {
    const giveUpAtMs = performance.now() + this.#parts.timeoutMs;
    this.#waits.push({ change, decision, giveUpAtMs, done });
    this.#settle();
  }

  applied(): void {
    this.#settle();
  }

  installed(): void {
    this.#settle();
  }

  leaderChanged(): void {
    this.#settle();
  }

  #settle(): void {
    this.#completeWaits((wait) => this.#outcomeOf(wait));
  }

  /** Completes the pending changes whose outcome is now known. */
  #completeWaits(resultOf: (wait: Wait) => Parameters<AdministeredDone>[0] | undefined): void {
    if (this.#waits.length === 0) return;
    const waits = this.#waits;
    this.#waits = [];
    for (const wait of waits) {
      const outcome = resultOf(wait);
      if (outcome === undefined) this.#waits.push(wait);
      else wait.done(outcome);
    }
  }

  #outcomeOf({ change, decision }: Wait): Parameters<AdministeredDone>[0] | undefined {
    const { memberList, raft, appliedIndex } = this.#parts;
    const { memberId, index, term } = decision;
    const done = { kind: "done", memberId } as const;
    // The term counts too: a node that lags behind could mistake an earlier leadership of that member for the
    // requested one.
    if (change.case === "transfer") return raft.leader === memberId && raft.term >= term ? done : undefined;
    if (appliedIndex() < index) return undefined;
    // Another leader may have replaced the entry, or a later change may have undone it.
    return holds(change, memberList.find(memberId)) ? done : outcomeUnknown;
  }

  /**
   * Completes pending requests to remove this node. It may learn of its removal before it applies the entry.
   */
  removed(): void {
    const { self } = this.#parts;
    const mine = ({ change, decision }: Wait): boolean =>
      change.case === "remove" && decision.memberId === self;
    const waits = this.#waits.filter(mine);
    this.#waits = this.#waits.filter((wait) => !mine(wait));
    const pending = [...this.#pending].filter(({ removesSelf }) => removesSelf);
    for (const each of pending) this.#pending.delete(each);
    for (const { done } of [...waits, ...pending]) done({ kind: "done", memberId: self });
  }

  tick(nowMs: number): void {
    this.#completeWaits((wait) => this.#failureOf(wait, nowMs));
  }

  /**
   * Returns the reason to stop waiting for a change, or undefined to keep waiting. A transfer has certainly
   * failed only if this node began it, still leads in that term, and never instructed the target to campaign.
   * Otherwise the target may campaign after the timeout (thesis, section 3.10).
   */
  #failureOf({ change, decision, giveUpAtMs }: Wait, nowMs: number): Failure | undefined {
    const { raft } = this.#parts;
    const { memberId, term } = decision;
    if (change.case === "transfer" && raft.term === term && raft.cannotTakeOver(memberId))
      return targetBehind;
    if (giveUpAtMs > nowMs) return undefined;
    return change.case === "transfer" ? leaderUnknown : outcomeUnknown;
  }

  stop(): void {
    // Includes changes still pending at the leader, since this node will not apply their results.
    const unfinished = [...this.#waits.splice(0), ...this.#pending];
    this.#pending.clear();
    for (const { done } of unfinished) done({ ...stopping, code: "OUTCOME_UNKNOWN" });
  }
}

/** Whether the member shows the effect of the change. */
function holds(
  change: Exclude<AdministeredChange, { case: "transfer" }>,
  member: Member | undefined,
): boolean {
  switch (change.case) {
    case "add":
    case "replace":
      return member !== undefined;
    case "promote":
      return member?.role === "voter";
    case "update":
      return member?.readdressed === true && member.address === change.value.peerAddress;
    case "remove":
      return member === undefined;
  }
}

const outcomeUnknown: Failure = {
  kind: "failure",
  code: "OUTCOME_UNKNOWN",
  message: "the leader changed before the outcome was known: check `quorate member list` before trying again",
};

const targetBehind = changeRejected(
  "leadership was not transferred: the target did not catch up with the log in time; retry when it has caught up",
);

const leaderUnknown: Failure = {
  kind: "failure",
  code: "OUTCOME_UNKNOWN",
  message:
    "the other node may have become leader, or may still do so: `quorate member list` shows the current leader",
};

const olderLeader = changeRejected(
  "the leader runs a version that does not support this change: upgrade it first",
);

/** Returns the failure to report when the RPC to the leader failed and the outcome is unknown. */
function noResponse(error: unknown): Failure {
  const problem = error instanceof Error ? error.message : String(error);
  return {
    ...outcomeUnknown,
    message: `the leader did not respond (${problem}): check \`quorate member list\` before trying again`,
  };
}
