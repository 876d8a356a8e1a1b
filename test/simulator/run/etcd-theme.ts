import type { Random } from "../world/random.ts";
import type { SimulationOptions, WorkloadKind } from "./options.ts";
import { allNewest } from "./versions.ts";

/** Each mix has clients of both APIs on the same keys. */
const mixes: readonly (readonly WorkloadKind[])[] = [
  ["etcdRegisters", "etcdWatches", "registers"],
  ["etcdRegisters", "etcdLeases", "watches"],
  ["etcdLocks", "locks", "etcdWatches"],
  ["etcdLocks", "etcdElections", "etcdRegisters"],
  ["etcdElections", "elections", "etcdRegisters"],
];

/** Fraction of etcd runs that keep their randomly chosen faults instead of this scenario's own. */
const ANY_FAULTS_SHARE = 0.3;

/** Whether the nodes of a run serve etcd's API. */
export function servesEtcd({ workloads }: Pick<SimulationOptions, "workloads">): boolean {
  return workloads.some((kind) => kind.startsWith("etcd"));
}

/**
 * Runs etcd clients alongside SDK clients. There are no fault-free periods, since etcd clients abandon calls
 * on purpose and do not discover new members.
 */
export function etcdClients(random: Random): Partial<SimulationOptions> {
  const faults = {
    slowLink: random.pick([800, 2_000]),
    isolateLeader: random.pick([2_000, 5_000]),
    ...(random.chance(0.5) ? { kill: 3_000 } : {}),
    ...(random.chance(0.5) ? { pause: 2_000 } : {}),
    ...(random.chance(0.5) ? { clientPause: 2_000 } : {}),
    ...(random.chance(0.3) ? { partition: 3_000 } : {}),
    ...(random.chance(0.3) ? { oneConnection: 2_000 } : {}),
    ...(random.chance(0.3) ? { clientKill: 4_000 } : {}),
  };
  return {
    clients: 3,
    electionTimeoutMs: 500,
    safetyMs: 15_000,
    thinkMs: random.pick([100, 250]),
    vandalMs: 0,
    versions: allNewest,
    ...(random.chance(ANY_FAULTS_SHARE) ? {} : { faults, tempo: random.pick([1, 0.4]) }),
    workloads: random.pick(mixes),
    calms: [],
  };
}
