/** The last result. Formatting is slow, and keys that were written together have the same time. */
let last = { timeMs: Number.NaN, text: "" };

/** Formats the Unix time of a change, in milliseconds, for JSON; null if the change has no time. */
export function isoTime(timeMs: number | undefined): string | null {
  if (timeMs === undefined) return null;
  if (timeMs !== last.timeMs) last = { timeMs, text: new Date(timeMs).toISOString() };
  return last.text;
}
