import { expect, it } from "vitest";
import { runStorm, slowCoresFor } from "./storm.ts";

// Two of the storms in storms.nightly.test.ts. The first fails without the one patience, and the second
// without the one search.
it.each(["a killed leader", "a frozen leader"] as const)(
  "after %s, slow nodes get at most three times the requests of fast ones",
  async (fault) => {
    const storm = { fault, path: "direct", session: true } as const;
    const fast = await runStorm(storm, 1);
    const slow = await runStorm(storm, slowCoresFor(fast));
    expect([fast.unserved, fast.lost, slow.unserved]).toEqual([0, 0, 0]);
    expect(slow.requests).toBeLessThanOrEqual(3 * fast.requests);
  },
);
