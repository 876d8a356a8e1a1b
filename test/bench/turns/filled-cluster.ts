import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { rolldown } from "rolldown";
import { LocalCluster } from "../../cluster/local-cluster.ts";
import { eventually } from "../../eventually.ts";
import { root, withBundleFolder } from "../../simulator/build/bundle.ts";
import type { Store } from "./stores.ts";

const LOADED_WITHIN_MS = 600_000;
/** Small enough that a node needs a snapshot after a short downtime. */
const LOG_ENTRIES_KEPT = 100;

/**
 * Starts three nodes with a preloaded store. Entries are appended directly to the logs of the stopped nodes,
 * which is equivalent to client writes but much faster.
 */
export async function filledCluster(store: Store): Promise<LocalCluster> {
  const cluster = await LocalCluster.start({
    etcd: true,
    // At this level, every long event-loop iteration is logged.
    flags: ["--log-level", "debug", "--log-entries-kept", String(LOG_ENTRIES_KEPT)],
    env: { NODE_OPTIONS: "--max-old-space-size=4096" },
    defaultTimeouts: true,
  });
  try {
    await cluster.waitForAgreement();
    const nodes = Array.from({ length: cluster.size }, (_, index) => index);
    await Promise.all(nodes.map((index) => cluster.kill(index)));
    const last = await fill(
      store,
      nodes.map((index) => join(cluster.node(index).dataDir, "log")),
    );
    for (const index of nodes) cluster.launch(index);
    const isLoaded = async (index: number): Promise<boolean> => {
      cluster.throwIfCrashed();
      return ((await cluster.tryStatus(index))?.appliedIndex ?? 0) >= last;
    };
    for (const index of nodes) await eventually(() => isLoaded(index), `node ${index}`, LOADED_WITHIN_MS);
    return cluster;
  } catch (error) {
    await cluster[Symbol.asyncDispose]();
    throw error;
  }
}

/** Appends a store's entries to the logs, and returns the index of the last entry. */
async function fill(store: Store, logs: readonly string[]): Promise<number> {
  return await withBundleFolder(async (folder) => {
    const bundle = await rolldown({ input: join(root, "test/bench/turns/fill/fill.ts"), platform: "node" });
    const file = join(folder, "fill.mjs");
    await bundle.write({ file, format: "esm" });
    await bundle.close();
    const { stdout } = await promisify(execFile)(process.execPath, [file, store, ...logs]);
    return Number(stdout);
  });
}
