let aheadMs = 0;

/** Advances the time that servers in an application's tests report to clients, by `ms` milliseconds. */
export function advanceReportedTime(ms: number): void {
  aheadMs += ms;
}

/** The milliseconds by which the reported time was advanced. Always 0 in a real node. */
export function clockAheadMs(): number {
  return aheadMs;
}
