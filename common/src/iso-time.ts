/** Formats the Unix time of a change, in milliseconds, for JSON; null if the change has no time. */
export function isoTime(timeMs: number | undefined): string | null {
  return timeMs === undefined ? null : new Date(timeMs).toISOString();
}
