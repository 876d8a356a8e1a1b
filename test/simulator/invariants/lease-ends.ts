/** Bounds for clock drift, and for how late a lease may end. */
export interface LeaseBounds {
  /** Maximum deviation of a healthy node's clock rate from simulation time, as a fraction. */
  readonly clockDriftMax: number;
  /**
   * The grace period for an abandoned lease in a healed cluster, in milliseconds: enough for a few elections.
   * It is added to twice the TTL, because a new leader either restores the full TTL, or deducts at least half
   * of its tenure from the remaining time.
   */
  readonly leaseLateMsMax: number;
  /**
   * Whether leases that are kept alive must never expire. True in runs where a majority is always reachable
   * and at most one node is unavailable at a time.
   */
  readonly leasesKept: boolean;
  /** Milliseconds without a leader after which nodes elect one. */
  readonly electionTimeoutMs: number;
  /** Milliseconds between leadership transfers in the healed cluster; 0 for none. */
  readonly leadershipMs: number;
}

/** Maximum effect of rounding on a deadline, in milliseconds: TTLs and remaining times are whole numbers. */
const ROUNDING_MS = 1;

/** The earliest simulation time at which `timeMs` can have elapsed since `fromMs` on the fastest clock. */
export function earliestEndMs({ clockDriftMax }: LeaseBounds, fromMs: number, timeMs: number): number {
  return fromMs + timeMs / (1 + clockDriftMax) - ROUNDING_MS;
}

/**
 * The latest simulation time at which a lease may end that nobody has renewed in a healed cluster since
 * `fromMs`. It allows two extra leadership periods: the current leader may have renewed the lease, and the
 * final leader deducts nothing from the remaining TTL until it has led for a while.
 */
export function latestEndMs(bounds: LeaseBounds, fromMs: number, ttlMs: number): number {
  const { clockDriftMax, leaseLateMsMax, leadershipMs } = bounds;
  return fromMs + 2 * ttlMs * (1 + clockDriftMax) + 2 * leadershipMs + leaseLateMsMax;
}
