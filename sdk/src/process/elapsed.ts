/**
 * Returns the milliseconds since a reading of `performance.now`. An application's fake timers can set that
 * clock back, so a reading from the future counts as long ago.
 */
export function elapsedMs(sinceMs: number): number {
  const ms = performance.now() - sinceMs;
  return ms < 0 ? Number.POSITIVE_INFINITY : ms;
}
