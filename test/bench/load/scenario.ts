import type { Work } from "./loop.js";

/** The system that a scenario runs against. */
export interface Target {
  /** `host:port` of every node. */
  readonly endpoints: readonly string[];
  /** `host:port` of the leader. */
  readonly leader: string;
  /** Where the leader speaks etcd's API, if that is elsewhere. */
  readonly byEtcd?: string | undefined;
}

/** The work, the number of workers that do it, and how to clean up afterwards. */
export interface Load {
  readonly work: Work;
  readonly workers: number;
  readonly close: () => void | Promise<void>;
}

/** Connects, prepares what the case needs, and returns the load. The case says what `size` counts. */
export type Scenario = (target: Target, size: number) => Promise<Load>;

/**
 * The keys that every system holds before it is measured: children of one directory, with values of 256 B.
 */
export const KEYS = 1_000;
export const DIRECTORY = "/bench/list";
export const VALUE = new Uint8Array(256).fill(0x76);

/** Milliseconds after a failover by which a session that did not resume has expired, at the default TTL. */
export const EXPIRED_MS = 15_000;

/** One of the keys above. */
export function keyAt(index: number): string {
  return `${DIRECTORY}/${String(index).padStart(4, "0")}`;
}

/**
 * Compare-and-swap against a revision read earlier. Returns the new revision or, on a conflict, that of the
 * competing change.
 */
export type Swap = (
  worker: number,
  revision: number,
) => Promise<{ readonly succeeded: boolean; readonly revision: number }>;

/**
 * Workers that all swap one key. One measured operation is a successful swap, including the failed attempts
 * before it.
 */
export function contended(swap: Swap): Work {
  const revisions = new Map<number, number>();
  return async (worker, record) => {
    const beganMs = performance.now();
    for (let succeeded = false; !succeeded; ) {
      const outcome = await swap(worker, revisions.get(worker) ?? 0);
      revisions.set(worker, outcome.revision);
      succeeded = outcome.succeeded;
    }
    record(beganMs);
  };
}

/**
 * Workers that take turns owning one lock: measured from the start of one's release to the next one's
 * acquisition.
 */
export function handOver(acquire: (worker: number) => Promise<() => Promise<unknown>>): Work {
  let releasedMs: number | undefined;
  return async (worker, record) => {
    const release = await acquire(worker);
    if (releasedMs !== undefined) record(releasedMs);
    releasedMs = performance.now();
    await release();
  };
}
