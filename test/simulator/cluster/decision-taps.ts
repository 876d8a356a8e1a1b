import { LowSpaceControl } from "../../../server/src/node/maintenance/low-space-control.js";
import { Autopilot } from "../../../server/src/node/members/autopilot.js";
import { LowSpaceHandOver } from "../../../server/src/node/members/leadership/low-space-hand-over.js";
import { RaftCore } from "../../../server/src/raft/core.js";
import { Raft } from "../../../server/src/raft/raft.js";
import type { Decisions } from "../invariants/decisions.js";
import type { Process } from "../world/process.js";
import { currentProcess, currentWorld } from "../world/world.js";
import { Knowledge } from "./knowledge.js";

/** Dependencies for checking the decisions that servers make automatically. */
export interface DecisionChecker {
  readonly decisions: Decisions;
  /** Whether any node in the current process's cluster still has the data of member `id`. */
  readonly hasData: (id: number) => boolean;
  /** Reports a violation. Throwing it instead would affect the code under test. */
  readonly failed: (error: unknown) => void;
}

let checker: DecisionChecker | undefined;
let known = new WeakMap<Process, Knowledge>();
/** The leader component that is currently making a decision, if any. */
let decider: "autopilot" | "shortage" | undefined;

/** Starts checking the decisions that servers make automatically. */
export function checkDecisions(by: DecisionChecker): void {
  checker = by;
  known = new WeakMap();
}

function here(): { readonly knowledge: Knowledge; readonly nowMs: number } {
  const process = currentProcess();
  const knowledge = known.get(process) ?? new Knowledge();
  known.set(process, knowledge);
  return { knowledge, nowMs: process.monotonicMs(currentWorld().nowMs) };
}

function judge(about: (checker: DecisionChecker, knowledge: Knowledge, nowMs: number) => void): void {
  if (checker === undefined) return;
  const { knowledge, nowMs } = here();
  try {
    about(checker, knowledge, nowMs);
  } catch (error) {
    checker.failed(error);
  }
}

function deciding<Given extends unknown[]>(
  by: NonNullable<typeof decider>,
  tick: (this: never, ...given: Given) => void,
): (...given: Given) => void {
  return function (this: never, ...given: Given): void {
    decider = by;
    try {
      tick.apply(this, given);
    } finally {
      decider = undefined;
    }
  };
}

Autopilot.prototype.tick = deciding("autopilot", Autopilot.prototype.tick);
LowSpaceHandOver.prototype.tick = deciding("shortage", LowSpaceHandOver.prototype.tick);

const { step, changeMembership, transferLeadership, reportDisconnected, reportStarted } = Raft.prototype;

/** Responses to a leader, and messages that only a leader sends. */
const followerMessages: ReadonlySet<string> = new Set(["appendEntriesResult", "heartbeatResult"]);
const leaderMessages: ReadonlySet<string> = new Set(["appendEntries", "heartbeat", "installSnapshot"]);

Raft.prototype.step = function (this: Raft, from, message): void {
  step.call(this, from, message);
  // A message from an earlier term may be a delayed duplicate, so it does not show that the sender is alive.
  if (!("term" in message) || message.term !== this.term) return;
  judge((_court, knowledge, nowMs) => {
    if (followerMessages.has(message.kind)) knowledge.answered(from, nowMs);
    if (this.leader === from && leaderMessages.has(message.kind)) knowledge.leaderHeardMs = nowMs;
  });
};

Raft.prototype.changeMembership = function (this: Raft, change) {
  const result = changeMembership.call(this, change);
  if (result.accepted && decider === "autopilot" && change.kind === "remove")
    judge(({ decisions }, knowledge, nowMs) => decisions.removes(change.id, knowledge, nowMs));
  if (result.accepted && change.kind === "replace")
    judge(({ decisions, hasData }, knowledge, nowMs) =>
      decisions.replaces(change.id, hasData(change.id), knowledge, nowMs),
    );
  return result;
};

Raft.prototype.transferLeadership = function (this: Raft, to) {
  const result = transferLeadership.call(this, to);
  if (result.accepted && decider === "shortage")
    judge(({ decisions }, knowledge) => decisions.transfersForSpace(to, knowledge));
  return result;
};

Raft.prototype.reportDisconnected = function (this: Raft, peer): void {
  if (this.leader === peer)
    judge((_court, knowledge) => {
      knowledge.leaderHeardMs = undefined;
    });
  reportDisconnected.call(this, peer);
};

Raft.prototype.reportStarted = function (this: Raft): void {
  judge((_court, knowledge) => {
    knowledge.leaderHeardMs = undefined;
  });
  reportStarted.call(this);
};

const { becomeLeader, becomePreCandidate } = RaftCore.prototype;

RaftCore.prototype.becomeLeader = function (this: RaftCore): void {
  judge((_court, knowledge, nowMs) => knowledge.leads(nowMs));
  becomeLeader.call(this);
};

RaftCore.prototype.becomePreCandidate = function (this: RaftCore): void {
  judge(({ decisions }, knowledge, nowMs) => decisions.campaigns(knowledge, nowMs));
  becomePreCandidate.call(this);
};

const { record } = LowSpaceControl.prototype;

LowSpaceControl.prototype.record = function (this: LowSpaceControl, from, isLow): void {
  judge((_court, knowledge) => knowledge.reportedSpace(from, isLow));
  record.call(this, from, isLow);
};
