import { hasSharedAddress, type Path, paths } from "../network/paths.ts";
import type { Random } from "../world/random.ts";

/** What a probe can do. A probe with no other activity has `none`. */
export const activities = [
  "none",
  "writes",
  "reads",
  "serializableReads",
  "watch",
  "heldLock",
  "waitingLock",
  "lease",
] as const;
export type Activity = (typeof activities)[number];

/** The chance of each activity. Probes with a single one must stay common, since another can hide a fault. */
const ACTIVITY_CHANCE = 0.35;
/** The promise does not depend on the TTL. */
const TTLS_MS = [10_000, 10_000, 60_000] as const;
/** Mean lifetimes in milliseconds: those of a script, and of an application. */
const LIFETIMES_MS = [100, 40_000, 40_000] as const;

/**
 * Why a promise differs from the recovery time.
 *
 * - `timeout`: a call without a session waits for a node that has hung.
 * - `twoTimeouts`: the next call can meet a second hung node, since a proxy accepts its connection.
 * - `holder`: the probe holds a lock. `move`: it does, and its session had to move when the wait began.
 */
export type Addition = "timeout" | "twoTimeouts" | "holder" | "move";

/** One client of a run. */
export interface ProbePlan {
  readonly path: Path;
  readonly session: boolean;
  readonly followLeader: boolean;
  readonly sessionTtlMs: number;
  readonly activities: readonly Activity[];
  readonly lifetimeMs: number;
}

/** How many probes with any plan run at a time, in runs with proxies and in others. */
export const PROBES = { withProxies: 8, without: 4 };

const staying = { followLeader: false, lifetimeMs: 60_000 };
const holder = {
  ...staying,
  session: true,
  path: "direct",
  sessionTtlMs: 60_000,
  activities: ["heldLock"],
} as const;
const lessee = { ...staying, session: false, path: "balancer", activities: ["lease"] } as const;
const writer = { ...staying, session: true, path: "twoBalancers", activities: ["writes"] } as const;
/**
 * What is fixed in the plans of further probes, in runs with proxies. Each depends on a single stream to
 * whichever node it has met, which few drawn plans do.
 */
export const quietProbes: readonly Partial<ProbePlan>[] = [
  holder,
  holder,
  holder,
  lessee,
  lessee,
  lessee,
  writer,
  writer,
];

export function drawProbe(random: Random, hasProxy: boolean): ProbePlan {
  const path = hasProxy ? random.pick(paths) : "direct";
  const session = random.chance(0.6);
  const possible = activities.filter((each) => each !== "none" && (session || !each.endsWith("Lock")));
  const drawn = possible.filter(() => random.chance(ACTIVITY_CHANCE));
  return {
    path,
    session,
    followLeader: random.chance(hasSharedAddress(path) ? 0.25 : 0.75),
    sessionTtlMs: random.pick(TTLS_MS),
    activities: drawn.length === 0 ? ["none"] : drawn,
    lifetimeMs: random.exponential(random.pick(LIFETIMES_MS)),
  };
}

/** Returns what the promise adds to the recovery time for an activity. */
export function additionOf({ session, path }: ProbePlan, activity: Activity): Addition | undefined {
  if (activity === "heldLock") return "holder";
  if (session || activity === "watch") return undefined;
  if (activity === "writes" || activity === "lease") return path === "proxyPorts" ? "twoTimeouts" : "timeout";
  return path === "proxy" ? "timeout" : undefined;
}
