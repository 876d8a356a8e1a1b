import type { Path } from "../simulator/network/paths.ts";
import { scenario } from "../simulator/scripts/scenario.ts";
import type { Scene } from "../simulator/scripts/script-run.ts";
import type { Observed, ScriptedClient } from "../simulator/scripts/scripted-client.ts";
import type { Traffic } from "../simulator/scripts/traffic.ts";

const CLIENTS = 100;
const TTL_MS = 10_000;
/** A node's start takes 0.4 s of CPU time, for which it gets a quarter of a core. */
const START_MS = 1_600;
/** The clients have opened their spare connections by then. */
const SETTLE_MS = 12_000;
const OBSERVED_MS = 500_000;
/** The least that a slow node gets. The leader then spends a fifth of its time on the keepalives alone. */
const SLOW_CORES_MIN = 0.06;
/** The least that a slower node gets. With much less, a leader cannot carry the clients even without a fault. */
const SLOWER_CORES_MIN = 0.02;

/** Each fault resolves when nothing further will fail. */
export const faults = {
  "a killed leader": ({ cluster }: Scene) => cluster.kill(cluster.leader ?? []),
  "a frozen leader": ({ cluster }: Scene) => void cluster.freeze(cluster.leader ?? []),
  "a restart of all nodes": async ({ cluster, advance }: Scene) => {
    cluster.kill(cluster.names);
    await advance(START_MS);
    cluster.start(cluster.names);
  },
  "a rolling restart": async ({ cluster, advance, until }: Scene) => {
    for (const name of cluster.names) {
      await cluster.stop(name);
      await advance(START_MS);
      cluster.start(name);
      await until(() => cluster.isCurrent(name), OBSERVED_MS);
    }
  },
};

/** A fault, and the clients that meet it. */
export interface Storm {
  readonly fault: keyof typeof faults;
  readonly path: Path;
  readonly session: boolean;
  readonly seed?: number;
}

/** What happened from the fault until all clients were served. */
export interface Recovery extends Traffic {
  /** The seconds from the end of the fault. */
  readonly seconds: number;
  readonly unserved: number;
  /** The locks, or the leases of clients without a session, that were lost. */
  readonly lost: number;
  /** The milliseconds of CPU time that the fault has added on the busiest node, including new spares. */
  readonly workMs: number;
}

interface Holder {
  readonly client: ScriptedClient;
  readonly key: string;
  readonly watch: Observed;
  readonly held: { readonly signal: AbortSignal };
}

/** Returns the share of a core on which the work of a recovery on fast nodes takes half the TTL. */
export function slowCoresFor(fast: Recovery): number {
  return Math.max(SLOW_CORES_MIN, fast.workMs / (TTL_MS / 2));
}

/** Returns a quarter of that share. */
export function slowerCoresFor(fast: Recovery): number {
  return Math.max(SLOWER_CORES_MIN, slowCoresFor(fast) / 4);
}

/** Runs a storm on nodes that each have this share of a core from the fault on. */
export async function runStorm(storm: Storm, cores: number): Promise<Recovery> {
  let recovery: Recovery | undefined;
  const script = async (scene: Scene): Promise<void> => {
    const { cluster, advance, now, countTraffic } = scene;
    const fleet = await startHolders(scene, storm);
    const quietWork = cluster.countWork();
    await advance(TTL_MS);
    const quietShare = quietWork() / TTL_MS;

    cluster.limitCpu(cores);
    const [traffic, work, faultMs] = [countTraffic(), cluster.countWork(), now()];
    await faults[storm.fault](scene);

    const beganMs = now();
    for (const holder of fleet) readAndWrite(holder);
    const countUnserved = (): number => fleet.filter(({ watch }) => watch.revision === 0).length;
    while (countUnserved() > 0 && now() - beganMs < OBSERVED_MS) await advance(100);
    const seconds = Math.round((now() - beganMs) / 100) / 10;
    const counts = { seconds, unserved: countUnserved(), ...traffic() };
    await advance(SETTLE_MS);
    const workMs = Math.round(work() - quietShare * (now() - faultMs));
    recovery = { ...counts, workMs, lost: fleet.filter(({ held }) => held.signal.aborted).length };
  };
  await scenario(script, { seed: storm.seed ?? 1 });
  if (recovery === undefined) throw new Error("the script has not ended");
  return recovery;
}

/** Starts clients that each watch a key, and hold a lock or, without a session, a lease. */
export async function startHolders(
  { connect, advance }: Scene,
  { path, session, followLeader = true }: Pick<Storm, "path" | "session"> & { followLeader?: boolean },
): Promise<Holder[]> {
  const fleet: Holder[] = [];
  for (let i = 0; i < CLIENTS; i++) {
    const client = await connect({
      path,
      session,
      followLeader,
      sessionTtlMs: TTL_MS,
      onStateChange: () => undefined,
    });
    const key = `/keys/${i}`;
    const watch = client.observe(key, { unservedTimeoutMs: Number.POSITIVE_INFINITY });
    const held = session ? await client.lock(`/locks/${i}`) : await client.lease(TTL_MS);
    fleet.push({ client, key, watch, held });
    // Real clients do not all renew at the same moment.
    await advance(TTL_MS / 3 / CLIENTS);
  }
  await advance(SETTLE_MS);
  return fleet;
}

/** A client is served once it has read and written its key, and its watch has reported the write. */
function readAndWrite({ client, key }: Holder): void {
  void client.run(async (quorate, sleep) => {
    const attempt = (): Promise<unknown> => quorate.get(key).then(() => quorate.put(key, ""));
    while (!(await attempt().catch(() => undefined))) await sleep(1_000);
  });
}
