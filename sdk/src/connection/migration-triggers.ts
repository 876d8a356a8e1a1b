import { bounds } from "../bounds.js";
import type { FleetPacing } from "../endpoints/fleet-pacing.js";
import type { ConnectionEvent } from "./events.js";

/** The reasons for migrating a session away from a connected node, most urgent first. */
const reasons = ["unrenewed", "stopping", "silent", "noQuorum", "leader"] as const;
export type MigrationReason = (typeof reasons)[number];

/**
 * Whether staying on the current node puts the session at risk. Urgent migrations are retried and are not
 * rate-limited.
 */
export function isUrgent(reason: MigrationReason): boolean {
  return reason === "unrenewed" || reason === "stopping";
}

const NEVER = Number.POSITIVE_INFINITY;

/** Decides from the behaviour of the current stream when its session should migrate. */
export class MigrationTriggers {
  readonly #pacing: FleetPacing;
  readonly #dueAtMs = { unrenewed: NEVER, stopping: NEVER, silent: NEVER, noQuorum: NEVER, leader: NEVER };
  #rejectedSinceMs: number | undefined;
  #silenceTimeoutMs = bounds.silenceTimeoutMs;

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
    this.clear("silent");
    if (isStopping && this.#dueAtMs.stopping === NEVER) this.set("stopping", nowMs + this.#pacing.leaveMs);
    if (outcome === "served") {
      this.#rejectedSinceMs = undefined;
      this.clear("noQuorum");
    } else if (outcome === "rejected") {
      this.#rejectedSinceMs ??= nowMs;
      const timeoutMs = bounds.noQuorumTimeoutMs + this.#pacing.suspicionMs;
      if (nowMs - this.#rejectedSinceMs >= timeoutMs) this.set("noQuorum", nowMs);
    }
  }

  silent(forMs: number, nowMs: number): void {
    if (forMs >= this.#silenceTimeoutMs + this.#pacing.suspicionMs) this.set("silent", nowMs);
  }

  /** Raises the silence threshold after a node turned out to be slow rather than hung. */
  tolerateSilence(): void {
    this.clear("silent");
    this.#silenceTimeoutMs = Math.min(2 * this.#silenceTimeoutMs, bounds.silenceTimeoutMaxMs);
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
