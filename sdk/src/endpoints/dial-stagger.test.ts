import { expect, it } from "vitest";
import { bounds } from "../bounds.js";
import { DialStagger } from "./dial-stagger.js";

function crowdMs(sessions: number, place: number): number {
  const stagger = new DialStagger();
  stagger.joined(sessions, place);
  return stagger.suspicionMs;
}

it("lets as many sessions of a node suspect it in a second as the bound says, and one alone at once", () => {
  const sessions = 5 * bounds.suspectingPerSecond;
  const waits = Array.from({ length: sessions }, (_, i) => crowdMs(sessions, i / sessions));
  for (const second of [0, 1, 2, 3]) {
    const suspecting = waits.filter((ms) => ms >= second * 1_000 && ms < (second + 1) * 1_000);
    expect(suspecting).toHaveLength(bounds.suspectingPerSecond);
  }
  expect(crowdMs(1, 0.999)).toBeLessThan(100);
  // A server that does not say how many there are.
  expect(crowdMs(0, 0.999)).toBe(0);
});
