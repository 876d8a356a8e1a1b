import { parseDuration } from "./units.ts";

/** The forms that {@link parseTime} accepts, for error messages. */
export const timeExamples = "14:00, 2030-01-31 14:00, 2030-01-31T13:00:00Z, or 15m for 15 minutes ago";

/**
 * Parses a date or time into Unix milliseconds, or returns undefined if it is invalid. A time without a zone
 * is local, and a time without a date means its most recent occurrence.
 */
export function parseTime(given: string, nowMs: number): number | undefined {
  const text = given.trim();
  const clock = /^([01]?\d|2[0-3]):([0-5]\d)(?::([0-5]\d))?$/.exec(text);
  if (clock !== null) {
    const date = new Date(nowMs);
    date.setHours(Number(clock[1]), Number(clock[2]), Number(clock[3] ?? 0), 0);
    if (date.getTime() > nowMs) date.setDate(date.getDate() - 1);
    return date.getTime();
  }
  const [, day, time = "00:00"] =
    /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?:Z|[+-]\d\d:\d\d)?))?$/.exec(text) ?? [];
  if (day !== undefined) {
    const ms = Date.parse(`${day}T${time}`);
    // Date.parse accepts 30 February.
    return Number.isNaN(ms) || !new Date(day).toISOString().startsWith(day) ? undefined : ms;
  }
  const agoMs = /[a-z]/.test(text) ? parseDuration(text.replace(/\s+ago$/, "")) : undefined;
  return agoMs === undefined ? undefined : nowMs - agoMs;
}
