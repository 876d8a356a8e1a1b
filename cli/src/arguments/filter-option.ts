import type { Options } from "./option.js";

/** The option of lists that can be filtered. */
export const filterOption = {
  filter: { type: "string", value: "TEXT", describe: "Show only rows that contain this text, ignoring case" },
} as const satisfies Options;

/** Whether a row passes `--filter`. */
export function matches(filter: string | undefined, row: readonly string[]): boolean {
  return filter === undefined || row.some((cell) => cell.toLowerCase().includes(filter.toLowerCase()));
}
