import { isOlder, type SimulatedNode } from "../cluster/simulated-node.ts";
import { violated } from "../invariants/violation.ts";
import type { RunParts } from "./run-parts.ts";

/**
 * Maximum milliseconds until the highest-priority voter leads. With the simulator's limits, a new leader
 * waits up to twelve seconds before a transfer, and two transfers may be needed.
 */
const PREFERRED_LEADS_MS = 30_000;
/** Milliseconds between two checks. */
const POLL_INTERVAL_MS = 250;

/**
 * Waits for leadership to move to a voter with the highest priority, and returns whether it did. It may not
 * if members run older versions, since not every node then knows the priorities.
 */
export function passToPreferredLeader(parts: RunParts): boolean {
  const { world, cluster } = parts;
  const untilMs = world.nowMs + PREFERRED_LEADS_MS;
  while (!parts.failed) {
    const { leader } = cluster;
    const voters = votersOf(parts);
    // If a voter is down, or too old to report which formats it understands, its priority may not be known.
    if (voters.some(isOlder) || voters.length < votersIn(parts).length) return false;
    const highest = Math.max(...voters.map(({ leaderPriority }) => leaderPriority));
    if (leader?.leaderPriority === highest) return true;
    if (world.nowMs >= untilMs) {
      violated("CALM", `${leader?.name ?? "nobody"} leads, though another voter is to lead rather`, {
        leader: leader?.leaderPriority,
        voters: voters.map(({ name, leaderPriority }) => `${name} ${leaderPriority}`),
      });
    }
    parts.runUntil(world.nowMs + POLL_INTERVAL_MS);
  }
  return false;
}

/** Returns the IDs of all voters, according to the leader. */
function votersIn({ cluster }: RunParts): readonly number[] {
  return cluster.leader?.view?.configuration().voters ?? [];
}

/** Returns the running voters. */
function votersOf(parts: RunParts): SimulatedNode[] {
  const voters = votersIn(parts);
  return parts.cluster.live.filter(({ view }) => view !== undefined && voters.includes(view.id));
}
