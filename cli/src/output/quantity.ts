import { span } from "#common/format";

export { bytes, count, span } from "#common/format";

/** Formats the time since a timestamp: `2h 5m ago`. */
export function ago(time: string, now = Date.now()): string {
  return `${span(now - Date.parse(time))} ago`;
}
