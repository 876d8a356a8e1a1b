import { WallClocks } from "../cluster/wall-clocks.ts";
import type { Nemesis } from "./nemesis.ts";
import { chooseTargets } from "./targets.ts";

/** How far to set clocks forward or back, in seconds: from less than a lease to a year. */
const JUMPS_S = [2, 60, 3_600, 86_400, 31_536_000];

/** Clock speeds after a jump. Normal speed is the most likely. */
const RATES = [1, 1, 0.5, 10];

/**
 * Changes the wall clocks of some servers, each by a different amount, and their speed. Correctness must not
 * depend on them.
 */
export const clock: Nemesis = {
  name: "clock",
  missing: () =>
    WallClocks.library === undefined
      ? "the clock nemesis requires libfaketime, which is not installed"
      : undefined,
  strike: async (cluster, random) => {
    const { clocks } = cluster;
    if (clocks === undefined)
      throw new Error("the servers were started without libfaketime, so their clocks cannot be changed");
    const targets = await chooseTargets(cluster, random);
    const settings = targets.map((name) => {
      const aheadS = random.pick(JUMPS_S) * (random.chance(0.5) ? 1 : -1);
      const rate = random.pick(RATES);
      clocks.set(name, aheadS, rate);
      return `${name} ${Math.abs(aheadS)} s ${aheadS > 0 ? "fast" : "slow"}${rate === 1 ? "" : ` and running at ${rate} times normal speed`}`;
    });
    return {
      description: `skewed the clocks: ${settings.join(", ")}`,
      heal: async () => {
        for (const name of targets) clocks.set(name, 0, 1);
      },
    };
  },
};
