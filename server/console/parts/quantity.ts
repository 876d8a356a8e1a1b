export { bytes, span } from "#common/format";

/** Formats a number with thousands separators: 1,234,567. */
export function count(value: number): string {
  return value.toLocaleString("en-US");
}

/** Formats a count with its noun: "1 key", "2 keys". */
export function counted(value: number, one: string, many = `${one}s`): string {
  return `${count(value)} ${value === 1 ? one : many}`;
}

/** Formats a timestamp in the browser's time zone, in a form that the time fields accept: 2030-01-31 14:00:00. */
export function moment(ms: number): string {
  const local = new Date(ms - new Date(ms).getTimezoneOffset() * 60_000);
  return local.toJSON()?.slice(0, -5).replace("T", " ") ?? "an unknown time";
}
