import { type DiskFaults, noFaults } from "./disk-faults.ts";

/** Maximum latencies of a healthy disk, in milliseconds. */
export interface DiskTimes {
  /** Maximum duration of a sync. */
  readonly syncMs: number;
  /** Maximum duration of a copy of the state; 0 for two event-loop iterations. */
  readonly copyMs: number;
}

/** The fault settings of a healthy disk: latency only. */
export function usualDisk({ syncMs, copyMs }: DiskTimes): DiskFaults {
  return { ...noFaults, slow: 1, slowMsMax: syncMs, copyMsMax: copyMs };
}
