import { LowSpaceControl } from "../../../server/src/node/maintenance/low-space-control.ts";
import { Autopilot } from "../../../server/src/node/members/autopilot.ts";
import { LowSpaceHandOver } from "../../../server/src/node/members/leadership/low-space-hand-over.ts";
import { RaftCore } from "../../../server/src/raft/core.ts";
import { Raft } from "../../../server/src/raft/raft.ts";
import type { Decisions } from "../invariants/decisions.ts";
import { after, before, intercept } from "../method-observer.ts";
import type { Process } from "../world/process.ts";
import { currentProcess, currentWorld } from "../world/world.ts";
import { Knowledge } from "./knowledge.ts";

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

function deciding(by: NonNullable<typeof decider>, tick: () => void): void {
  decider = by;
  try {
    tick();
  } finally {
    decider = undefined;
  }
}

intercept(Autopilot.prototype, "tick", ({ proceed }) => deciding("autopilot", proceed));
intercept(LowSpaceHandOver.prototype, "tick", ({ proceed }) => deciding("shortage", proceed));

/** Responses to a leader, and messages that only a leader sends. */
const followerMessages: ReadonlySet<string> = new Set(["appendEntriesResult", "heartbeatResult"]);
const leaderMessages: ReadonlySet<string> = new Set(["appendEntries", "heartbeat", "installSnapshot"]);

after(Raft.prototype, "step", (raft, [from, message]) => {
  // A message from an earlier term may be a delayed duplicate, so it does not show that the sender is alive.
  if (!("term" in message) || message.term !== raft.term) return;
  judge((_checker, knowledge, nowMs) => {
    if (followerMessages.has(message.kind)) knowledge.answered(from, nowMs);
    if (raft.leader === from && leaderMessages.has(message.kind)) knowledge.leaderHeardMs = nowMs;
  });
});

after(Raft.prototype, "changeMembership", (_raft, [change], result) => {
  if (result.accepted && decider === "autopilot" && change.kind === "remove")
    judge(({ decisions }, knowledge, nowMs) => decisions.removes(change.id, knowledge, nowMs));
  if (result.accepted && change.kind === "replace")
    judge(({ decisions, hasData }, knowledge, nowMs) =>
      decisions.replaces(change.id, hasData(change.id), knowledge, nowMs),
    );
});

after(Raft.prototype, "transferLeadership", (_raft, [to], result) => {
  if (result.accepted && decider === "shortage")
    judge(({ decisions }, knowledge) => decisions.transfersForSpace(to, knowledge));
});

function forgetLeader(): void {
  judge((_checker, knowledge) => {
    knowledge.leaderHeardMs = undefined;
  });
}

before(Raft.prototype, "reportDisconnected", (raft, peer) => {
  if (raft.leader === peer) forgetLeader();
});

before(Raft.prototype, "reportStarted", forgetLeader);

before(RaftCore.prototype, "becomeLeader", () =>
  judge((_checker, knowledge, nowMs) => knowledge.leads(nowMs)),
);

before(RaftCore.prototype, "becomePreCandidate", () =>
  judge(({ decisions }, knowledge, nowMs) => decisions.campaigns(knowledge, nowMs)),
);

before(LowSpaceControl.prototype, "record", (_control, from, isLow) =>
  judge((_checker, knowledge) => knowledge.reportedSpace(from, isLow)),
);
