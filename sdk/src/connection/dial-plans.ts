import type { EndpointPool } from "../endpoints/endpoint-pool.js";
import type { Rejections } from "../endpoints/rejections.js";
import { type BackoffOptions, backoffMs } from "../process/backoff.js";
import type { DialPlan } from "./dial-loop.js";
import { isUrgent, type MigrationReason } from "./migration-triggers.js";

/** The inputs of a dial plan. */
export interface PlanInputs {
  readonly pool: EndpointPool;
  readonly backoff: BackoffOptions;
  readonly random: () => number;
  readonly rejections: Rejections;
  /** The leader's endpoint, if the session should connect to the leader. */
  readonly leader: string | undefined;
}

/**
 * Initial retry delay of a failed migration, as a fraction of the TTL. A migration caused by a missing
 * renewal starts with a third of the TTL left.
 */
const MIGRATION_BACKOFF_SHARE = 1 / 16;
/**
 * Without a quorum, the backoff starts this many doublings higher, because connection attempts would only
 * slow the election.
 */
const NO_QUORUM_STEPS = 4;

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
  const { pool, random, rejections, leader } = inputs;
  return {
    targets: (round, nowMs) => {
      if (reason === "leader") return leader === undefined ? [] : [leader];
      const first = firstChoice(inputs, current);
      const all = isUrgent(reason) ? pool.everyCandidate(nowMs, first) : pool.candidates(nowMs, first);
      const others = rejections.sorted(all).filter((endpoint) => endpoint !== current);
      if (pool.isBalancer(current)) return [current, ...others];
      // Also retry the current endpoint: the connection may be dead while the node is alive.
      const triesOwn = isUrgent(reason) && (round === 0 || others.length === 0);
      return triesOwn ? [...others, current] : others;
    },
    pauseMs: (round) => {
      if (!isUrgent(reason)) return undefined;
      const isQuorumLost = rejections.has(current, "NO_QUORUM") && rejections.isCommon("NO_QUORUM");
      const share = MIGRATION_BACKOFF_SHARE * 2 ** (round + (isQuorumLost ? NO_QUORUM_STEPS : 0));
      return (pool.pacing.ttlMs * Math.min(1, share) * (1 + random())) / 2;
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
