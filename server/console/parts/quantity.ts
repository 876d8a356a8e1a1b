export { bytes, span } from "@quorate/common/format";

/** Formats a number with thousands separators: 1,234,567. */
export function count(value: number): string {
  return value.toLocaleString("en-US");
}

/** Formats a count with its noun: "1 key", "2 keys". */
export function counted(value: number, one: string, many = `${one}s`): string {
  return `${count(value)} ${value === 1 ? one : many}`;
}

/** Formats a timestamp in the browser's time zone. */
export function moment(ms: number): string {
  return new Date(ms).toLocaleString(undefined, {
    year: "numeric",
    month: "short",
    day: "numeric",
    hour: "2-digit",
    minute: "2-digit",
    second: "2-digit",
  });
}
