import { it } from "vitest";
import { alternateClusters, replaceableClusters } from "../../test-support/replaceable-clusters.ts";
import { steadyClock } from "../../test-support/steady-clock.ts";

steadyClock();
const clusters = replaceableClusters();

// Continues after the seeds of replaced-cluster.ci.test.ts.
it.for([3, 4, 5, 6])("no client uses a stranger or registers there (seed %i)", (seed) =>
  alternateClusters(clusters, seed),
);
