let aheadMs = 0;

/** Advances the clock of the servers that are embedded in an application's tests, by `ms` milliseconds. */
export function advanceClock(ms: number): void {
  aheadMs += ms;
}

/** The milliseconds by which the clock was advanced. Always 0 in a real node. */
export function clockAheadMs(): number {
  return aheadMs;
}
