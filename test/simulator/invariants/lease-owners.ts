import type { ClientEvent } from "../observation.ts";

type LeaseEvent = Extract<ClientEvent, { lease: number }>;

interface Holding {
  readonly client: string;
  /** When the client learned of the lease, in simulation time. */
  readonly sinceMs: number;
  /** When the client stopped renewing the lease, in simulation time; undefined while it still renews it. */
  releasedMs: number | undefined;
  /** Whether the client was notified that the lease may have ended, or revoked it itself. */
  told: boolean;
}

/**
 * Tracks, from client events, which client renews each lease and whether it was notified of a possible
 * expiry.
 */
export class LeaseOwners {
  readonly #holdings = new Map<number, Holding>();

  // The time at which each client last resumed from a pause.
  readonly #resumedMs = new Map<string, number>();

  /** Records that a client owns a lease or session. */
  holds(client: string, lease: number, trueMs: number): void {
    if (this.#holdings.has(lease)) return;
    this.#holdings.set(lease, { client, sinceMs: trueMs, releasedMs: undefined, told: false });
  }

  /** Records that a client resumed from a pause. */
  resumed(client: string, trueMs: number): void {
    this.#resumedMs.set(client, trueMs);
  }

  /** The later of when the lease's client acquired it and when that client last resumed from a pause. */
  attentiveSinceMs(lease: number): number {
    const holding = this.#holdings.get(lease);
    if (holding === undefined) return Number.POSITIVE_INFINITY;
    return Math.max(holding.sinceMs, this.#resumedMs.get(holding.client) ?? 0);
  }

  event(event: LeaseEvent): void {
    switch (event.kind) {
      case "leaseGranted":
        this.holds(event.client, event.lease, event.trueMs);
        return;
      case "leaseLetGo":
        this.#released(event.lease, event.trueMs);
        return;
      case "leaseRevoked":
        this.#released(event.lease, event.trueMs);
        this.#told(event.lease);
        return;
      case "leaseLost":
        this.#told(event.lease);
        return;
      case "keepaliveAnswered":
        return;
    }
  }

  /** Records that a client died or closed, and so no longer renews its leases. */
  ended(client: string, trueMs: number): void {
    for (const holding of this.#holdings.values()) {
      if (holding.client === client) holding.releasedMs ??= trueMs;
    }
  }

  /** When a lease was abandoned: 0 if no client ever learned of it; undefined while a client renews it. */
  ownerlessSinceMs(lease: number): number | undefined {
    const holding = this.#holdings.get(lease);
    return holding === undefined ? 0 : holding.releasedMs;
  }

  /** The running client that renews a lease, even if it was notified of a possible loss. */
  keeper(lease: number): string | undefined {
    const holding = this.#holdings.get(lease);
    return holding?.releasedMs === undefined ? holding?.client : undefined;
  }

  /**
   * Returns the running client, if any, that renews the lease and has not been notified that it may have
   * expired.
   */
  unaware(lease: number): string | undefined {
    const holding = this.#holdings.get(lease);
    if (holding === undefined || holding.told || holding.releasedMs !== undefined) return undefined;
    return holding.client;
  }

  #released(lease: number, trueMs: number): void {
    const holding = this.#holdings.get(lease);
    if (holding !== undefined) holding.releasedMs ??= trueMs;
  }

  #told(lease: number): void {
    const holding = this.#holdings.get(lease);
    if (holding !== undefined) holding.told = true;
  }
}
