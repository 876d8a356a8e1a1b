import type { Nemesis } from "./nemesis.ts";
import { chooseTargets } from "./targets.ts";

/**
 * Replaces the certificates of some running nodes, which must reload them by themselves. There is nothing to
 * heal.
 */
export const certificates: Nemesis = {
  name: "certificates",
  secureOnly: true,
  strike: async (cluster, random) => {
    const targets = await chooseTargets(cluster, random);
    for (const name of targets) await cluster.certificates?.issue(name);
    return { description: `replaced the certificates of ${targets.join(", ")}`, heal: async () => undefined };
  },
};
