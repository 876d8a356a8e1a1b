import type { EndpointPool } from "../endpoints/endpoint-pool.js";
import type { Rejections } from "../endpoints/rejections.js";
import { type BackoffOptions, backoffMs } from "../process/backoff.js";
import type { DialPlan } from "./dial-loop.js";
import { hasDestination, isUrgent, type MigrationReason } from "./migration-triggers.js";

/** The inputs of a dial plan. */
export interface PlanInputs {
  readonly pool: EndpointPool;
  readonly backoff: BackoffOptions;
  readonly random: () => number;
  readonly rejections: Rejections;
  /** The leader's endpoint, if the session should connect to the leader. */
  readonly leader: string | undefined;
  /** Whether an endpoint was recently found to be slow or unreachable. */
  readonly isAvoided: (endpoint: string) => boolean;
  /** The only endpoint to dial, if the migration has a destination. */
  readonly destination?: string | undefined;
}

/** The dial plan for a session without a stream. `broken` is the endpoint of its last stream. */
export function connectPlan(inputs: PlanInputs, broken: string | undefined): DialPlan {
  const { pool, backoff, random, rejections } = inputs;
  return {
    targets: (round, nowMs) => {
      if (round > 0 || broken === undefined) return rejections.sorted(pool.candidates(nowMs));
      // The members' own endpoints may be unreachable for a client of a load balancer.
      const preferred = pool.isBalancer(broken) ? broken : firstChoice(inputs, broken);
      return pool.candidates(nowMs, preferred, (endpoint) => endpoint === broken);
    },
    pauseMs: (round, nowMs) => Math.max(backoffMs(round, backoff, random), pool.waitMs(nowMs)),
  };
}

/** The dial plan for a session that migrates away from the endpoint `current`. */
export function migrationPlan(inputs: PlanInputs, current: string, reason: MigrationReason): DialPlan {
  const { pool, backoff, random, rejections, destination } = inputs;
  const isQuorumLost = (): boolean =>
    rejections.has(current, "NO_QUORUM") && rejections.isCommon("NO_QUORUM");
  return {
    onlyIfNear: reason === "leader",
    targets: (_round, nowMs) => {
      if (hasDestination(reason)) return destination === undefined ? [] : [destination];
      const first = firstChoice(inputs, current);
      // Each node is left for slowness only once, or a slow cluster would keep its sessions moving.
      if (reason === "slow") {
        return pool
          .candidates(nowMs, first)
          .filter(
            (endpoint) => !inputs.isAvoided(endpoint) && (endpoint !== current || pool.isBalancer(current)),
          );
      }
      const all = isUrgent(reason) ? pool.everyCandidate(nowMs, first) : pool.candidates(nowMs, first);
      const others = rejections.sorted(all).filter((endpoint) => endpoint !== current);
      if (pool.isBalancer(current)) return [current, ...others];
      // Also retry the current endpoint: the connection may be dead while the node is alive.
      return isUrgent(reason) ? [...others, current] : others;
    },
    pauseMs: (round) => {
      if (!isUrgent(reason)) return undefined;
      // Without a quorum, dials only slow the election, and the current stream will serve after it.
      if (isQuorumLost()) return pool.pacing.spreadMs() + (random() * backoff.maxMs) / 2;
      return backoffMs(round, backoff, random) + random() * pool.pacing.reconnectWindowMs;
    },
  };
}

/**
 * Returns the leader's endpoint, or a random one. Round-robin order would send all sessions of a failed node
 * to the same node.
 */
function firstChoice({ pool, random, leader }: PlanInputs, excluded: string): string | undefined {
  if (leader !== undefined && leader !== excluded) return leader;
  const others = pool.endpoints.filter((endpoint) => endpoint !== excluded);
  return others[Math.floor(random() * others.length)];
}
