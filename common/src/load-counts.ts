/** What clients have caused on a node. */
export interface LoadCounts {
  /** Calls that change nothing, including new watches and renewals of leases. */
  readonly reads: number;
  /** Calls that may change keys or leases. */
  readonly writes: number;
  /** The approximate size of the requests. */
  readonly receivedBytes: number;
  /** The approximate size of the responses and watch events. */
  readonly sentBytes: number;
}

/** The counts before the first call. */
export const noLoad: LoadCounts = { reads: 0, writes: 0, receivedBytes: 0, sentBytes: 0 };

/** The bytes that cost a node about as much as one small call. */
export const COST_UNIT_BYTES = 4_096;

/** Returns the load as a number of small calls, by which its sources are ranked. */
export function activityOf({ reads, writes, receivedBytes, sentBytes }: LoadCounts): number {
  return reads + writes + (receivedBytes + sentBytes) / COST_UNIT_BYTES;
}

/** Adds `b` to `a`, or subtracts it. */
export function combined(a: LoadCounts, sign: 1 | -1, b: LoadCounts): LoadCounts {
  return {
    reads: a.reads + sign * b.reads,
    writes: a.writes + sign * b.writes,
    receivedBytes: a.receivedBytes + sign * b.receivedBytes,
    sentBytes: a.sentBytes + sign * b.sentBytes,
  };
}
