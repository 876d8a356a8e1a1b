import { describe, expect, it } from "vitest";
import type { StateChange } from "../options/options.ts";
import { SessionStates } from "./session-states.ts";

type Step = "connected" | "suspended" | "expired" | "closed";

function reports(steps: readonly Step[]): StateChange[] {
  const told: StateChange[] = [];
  const states = new SessionStates((change) => told.push(change));
  for (const step of steps) {
    if (step === "connected") states.connected();
    else if (step === "suspended") states.suspended();
    else states.ended(step);
  }
  return told;
}

describe("session state notifications", () => {
  it("reports `resumed` whenever a session recovers from a suspension", () => {
    const steps: Step[] = ["connected", "suspended", "connected", "suspended", "connected", "closed"];
    expect(reports(steps)).toEqual(["connected", "suspended", "resumed", "suspended", "resumed", "closed"]);
  });

  it("never repeats a state, and reports only `closed` after `expired`", () => {
    expect(reports(["connected", "connected", "suspended", "suspended", "expired", "connected"])).toEqual([
      "connected",
      "suspended",
      "expired",
    ]);
    expect(reports(["connected", "expired", "suspended", "closed", "expired", "connected"])).toEqual([
      "connected",
      "expired",
      "closed",
    ]);
  });
});
