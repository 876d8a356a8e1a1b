import { bounds } from "../bounds.js";
import type { FleetPacing } from "../endpoints/fleet-pacing.js";
import type { ConnectionEvent } from "./events.js";

/** The reasons for migrating a session away from a connected node, most urgent first. */
const reasons = ["unrenewed", "failing", "stopping", "noQuorum", "slow", "nearer", "leader"] as const;
export type MigrationReason = (typeof reasons)[number];

/**
 * Whether staying on the current node puts the session or its calls at risk. Urgent migrations are retried
 * and are not rate-limited.
 */
export function isUrgent(reason: MigrationReason): boolean {
  return reason === "unrenewed" || reason === "failing" || reason === "stopping";
}

/** Whether the session moves to one particular node, rather than to any that works. */
export function hasDestination(reason: MigrationReason): boolean {
  return reason === "nearer" || reason === "leader";
}

const NEVER = Number.POSITIVE_INFINITY;

/** Decides from the behaviour of the current stream when its session should migrate. */
export class MigrationTriggers {
  readonly #pacing: FleetPacing;
  readonly #dueAtMs = {
    unrenewed: NEVER,
    failing: NEVER,
    stopping: NEVER,
    noQuorum: NEVER,
    slow: NEVER,
    nearer: NEVER,
    leader: NEVER,
  };
  #rejectedSinceMs: number | undefined;

  constructor(pacing: FleetPacing) {
    this.#pacing = pacing;
  }

  /**
   * Returns the most urgent reason to migrate now, if any. Non-urgent reasons are ignored before
   * `allowedAtMs`.
   */
  due(nowMs: number, allowedAtMs: number): MigrationReason | undefined {
    return reasons.find((reason) => this.#startMs(reason, allowedAtMs) <= nowMs);
  }

  /** Returns the time at which the next migration trigger fires. */
  nextAtMs(nowMs: number, allowedAtMs: number): number {
    let nextMs = NEVER;
    for (const reason of reasons) {
      const atMs = this.#startMs(reason, allowedAtMs);
      if (atMs > nowMs && atMs < nextMs) nextMs = atMs;
    }
    return nextMs;
  }

  #startMs(reason: MigrationReason, allowedAtMs: number): number {
    return isUrgent(reason) ? this.#dueAtMs[reason] : Math.max(this.#dueAtMs[reason], allowedAtMs);
  }

  set(reason: MigrationReason, atMs: number): void {
    this.#dueAtMs[reason] = atMs;
  }

  clear(reason: MigrationReason): void {
    this.#dueAtMs[reason] = NEVER;
  }

  received({ outcome, isStopping }: Extract<ConnectionEvent, { kind: "received" }>, nowMs: number): void {
    if (isStopping && this.#dueAtMs.stopping === NEVER) this.set("stopping", nowMs + this.#pacing.leaveMs);
    if (outcome === "served") {
      this.#rejectedSinceMs = undefined;
      this.clear("noQuorum");
      this.clear("slow");
    } else if (outcome === "rejected") {
      // Pings reveal the same, but older nodes do not support them.
      this.#rejectedSinceMs ??= nowMs;
      const timeoutMs = bounds.silenceTimeoutMs + this.#pacing.suspicionMs;
      if (nowMs - this.#rejectedSinceMs >= timeoutMs) this.set("noQuorum", nowMs);
    }
  }

  /**
   * Records a renewal. The next keepalive is due after a third of the TTL, and may take another third. That
   * leaves a third for migrating to another node.
   */
  renewed(sentAtMs: number, nowMs: number): void {
    const thirdMs = this.#pacing.ttlMs / 3;
    this.set("unrenewed", Math.max(sentAtMs + thirdMs, nowMs) + thirdMs);
  }
}
