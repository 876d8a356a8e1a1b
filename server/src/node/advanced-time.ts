let aheadMs = 0;

/** Advances the time that servers in an application's tests report to clients, by `ms` milliseconds. */
export function advanceReportedTime(ms: number): void {
  aheadMs += ms;
}

/** The Unix time in milliseconds that this node reports. In a real node it is the system's. */
export function reportedTimeMs(): number {
  return Date.now() + Math.ceil(aheadMs);
}
