import { expect, it } from "vitest";
import { runStorm, slowCoresFor } from "./storm.js";

// One of the storms in storms.nightly.test.ts. It fails without the one patience, or without the one search.
it("after a leader has frozen, slow nodes get at most three times the requests of fast ones", async () => {
  const storm = { fault: "a frozen leader", path: "direct", session: true } as const;
  const fast = await runStorm(storm, 1);
  const slow = await runStorm(storm, slowCoresFor(fast));
  expect([fast.unserved, fast.lost, slow.unserved]).toEqual([0, 0, 0]);
  expect(slow.requests).toBeLessThanOrEqual(3 * fast.requests);
});
