import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { sleep } from "../../eventually.ts";
import { type Figures, type Outcome, outcomeOf } from "../comparison/outcome.ts";
import { compiledGo } from "../drivers/go-client.ts";
import type { Installed, System } from "../systems/system.ts";
import { processorSeconds } from "../systems/usage.ts";
import { LoadProcess } from "./load-process.ts";
import type { Trial } from "./trial.ts";

/**
 * New clients may measure their distance to the nodes, twenty each second, so they get that long to settle. A
 * usual slice is one TTL, which is a multiple of the intervals of keepalives and of HTTP/2 pings.
 */
const SIZES = {
  usual: { count: 1_000, settleMs: 50_000, sliceMs: 10_000 },
  quick: { count: 100, settleMs: 5_000, sliceMs: 3_333 },
};
const SLICES = 3;
const WATCHERS = 100;

/** Measures the CPU time that a cluster and its waiting clients use while nothing happens. */
export const idleClients: Trial = {
  title: "an idle cluster, and clients that watch a key or stand by in an election",
  figures: {
    aloneCores: "CPU cores of all nodes without clients",
    watchedCores: `CPU cores of all nodes with ${WATCHERS} watchers`,
    count: "clients",
    nodeCores: "CPU cores of all nodes with these clients",
    clientCores: "CPU cores of all clients",
  },
  seconds: (quick) => (quick ? 100 : 510),
  async run(systems, quick) {
    const outcomes: Outcome<Figures>[] = [];
    for (const system of systems) outcomes.push(await measure(system, quick));
    return outcomes;
  },
};

async function measure({ name, start }: Installed, quick: boolean): Promise<Outcome<Figures>> {
  if (name === "zookeeper") return { unmeasured: "the trial has no clients for it" };
  const client = name === "etcd" ? "its Go client, with pings every 10 s" : "the SDK, with default options";
  const { count, settleMs, sliceMs } = quick ? SIZES.quick : SIZES.usual;
  try {
    await using system = await start();
    const slices = async (pids: readonly number[]): Promise<number[]> => {
      await sleep(settleMs);
      const used: number[] = [];
      while (used.length < SLICES) used.push(await cores(pids, sliceMs));
      return used;
    };
    const withClients = async (size: number, watchEvery: number): Promise<number[][]> => {
      using clients = startClients(system, size, watchEvery);
      await clients.line();
      const used = await Promise.all([slices(system.pids), slices([clients.pid])]);
      // Clients that have failed are cheap, so the figures count only if all are still served.
      await clients.prompt();
      return used;
    };
    // etcd's figure without clients is left out: it comes out higher than with them, for an unknown reason.
    const alone = name === "quorate" ? await slices(system.pids) : undefined;
    const [watched = []] = await withClients(WATCHERS, 1);
    const [nodes, clients] = await withClients(count, 2);
    const runs = watched.map((watchedCores, slice) => ({
      ...(alone && { aloneCores: alone[slice] ?? Number.NaN }),
      watchedCores,
      count,
      nodeCores: nodes?.[slice] ?? Number.NaN,
      clientCores: clients?.[slice] ?? Number.NaN,
    }));
    return outcomeOf(client, runs);
  } catch (error) {
    return outcomeOf(client, [], String(error));
  }
}

function startClients({ name, endpoints, sdk }: System, count: number, watchEvery: number): LoadProcess {
  if (name === "quorate") return LoadProcess.start("idle", count, endpoints, String(watchEvery), sdk);
  const program = compiledGo("etcd-idle", mkdtempSync(join(tmpdir(), "idle-")));
  return new LoadProcess([program, String(count), endpoints.join(","), String(watchEvery)]);
}

async function cores(pids: readonly number[], forMs: number): Promise<number> {
  const [usedSeconds, beganMs] = [processorSeconds(pids), performance.now()];
  await sleep(forMs);
  return ((processorSeconds(pids) - usedSeconds) * 1_000) / (performance.now() - beganMs);
}
