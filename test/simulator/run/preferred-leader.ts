import { isOlder, type SimulatedNode } from "../cluster/simulated-node.js";
import { violated } from "../invariants/violation.js";
import type { RunParts } from "./run-parts.js";

/**
 * Maximum milliseconds until a preferred voter leads: with the bounds of a run, a leader that has recently
 * taken over waits up to twelve seconds, and there may be two such steps.
 */
const PREFERRED_LEADS_MS = 30_000;
/** Milliseconds between two checks. */
const POLL_INTERVAL_MS = 250;

/**
 * Without faults, leadership moves to a voter with the highest priority. Returns whether it did: with members
 * of older versions, not every node knows the priorities.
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

/** The ids of all voters, according to the leader. */
function votersIn({ cluster }: RunParts): readonly number[] {
  return cluster.leader?.view?.configuration().voters ?? [];
}

/** The running voters. */
function votersOf(parts: RunParts): SimulatedNode[] {
  const voters = votersIn(parts);
  return parts.cluster.live.filter(({ view }) => view !== undefined && voters.includes(view.id));
}
