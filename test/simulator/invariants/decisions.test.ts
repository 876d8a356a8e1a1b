import { describe, expect, it } from "vitest";
import { Knowledge } from "../cluster/knowledge.ts";
import { Decisions } from "./decisions.ts";
import { violationOf } from "./hand-made-run.test-support.ts";

/** Returns the invariant that a decision violates, if any. */
function judged(decide: (decisions: Decisions) => void): string | undefined {
  return violationOf(() => decide(new Decisions({ electionTimeoutMs: 500, removeDeadAfterMs: 2_000 })));
}

describe("DECISION", () => {
  it("reports a voter that is removed before it has been silent for long enough", () => {
    const knowledge = new Knowledge();
    knowledge.leads(0);
    expect(judged((by) => by.removes(2, knowledge, 2_000))).toBeUndefined();
    knowledge.answered(2, 1_000);
    expect(judged((by) => by.removes(2, knowledge, 3_000))).toBeUndefined();
    expect(judged((by) => by.removes(2, knowledge, 2_900))).toBe("DECISION");
  });

  it("reports a leader low on disk space that transfers to a node not known to have space", () => {
    const knowledge = new Knowledge();
    expect(judged((by) => by.transfersForSpace(2, knowledge))).toBe("DECISION");
    knowledge.reportedSpace(2, true);
    expect(judged((by) => by.transfersForSpace(2, knowledge))).toBe("DECISION");
    knowledge.reportedSpace(2, false);
    expect(judged((by) => by.transfersForSpace(2, knowledge))).toBeUndefined();
  });

  it("reports a follower that campaigns while in contact with its leader", () => {
    const knowledge = new Knowledge();
    expect(judged((by) => by.campaigns(knowledge, 0))).toBeUndefined();
    knowledge.leaderHeardMs = 100;
    expect(judged((by) => by.campaigns(knowledge, 600))).toBeUndefined();
    expect(judged((by) => by.campaigns(knowledge, 500))).toBe("DECISION");
  });
});
