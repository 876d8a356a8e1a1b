import type { LocalCluster } from "../../cluster/local-cluster.ts";
import { sleep } from "../../eventually.ts";
import type { Random } from "../../simulator/world/random.ts";
import type { History } from "./history.ts";

/** Injects a fault into one node and returns a function that clears it. */
type Fault = (cluster: LocalCluster, node: number) => Promise<() => void>;

const faults: Readonly<Record<string, Fault>> = {
  async kill(cluster, node) {
    await cluster.kill(node);
    return () => cluster.launch(node);
  },
  async pause(cluster, node) {
    cluster.signal(node, "SIGSTOP");
    return () => cluster.signal(node, "SIGCONT");
  },
  async partition(cluster, node) {
    const links = cluster.endpoints.flatMap((_, other) =>
      other === node ? [] : [cluster.proxy(node, other), cluster.proxy(other, node)],
    );
    for (const link of links) link.freeze();
    return () => {
      for (const link of links) link.open();
    };
  },
};

/**
 * Injects faults one at a time for the given duration, mostly into the leader. Some last longer than the
 * clients' lease TTL.
 */
export async function injectFaults(
  cluster: LocalCluster,
  history: History,
  random: Random,
  durationMs: number,
): Promise<void> {
  for (const endMs = performance.now() + durationMs; performance.now() < endMs;) {
    for (const [name, begin] of random.shuffled(Object.entries(faults))) {
      await sleep(random.integer(2_000, 6_000));
      const node = random.chance(0.5) ? await cluster.waitForLeader() : random.integer(0, cluster.size - 1);
      const heal = await begin(cluster, node);
      await sleep(random.integer(500, 7_000));
      heal();
      history.add({ kind: "covered", text: name });
    }
  }
}
