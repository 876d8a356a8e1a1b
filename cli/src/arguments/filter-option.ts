import type { Options } from "./option.ts";

/** The `--filter` option of list commands. */
export const filterOption = {
  filter: { type: "string", value: "TEXT", describe: "Show only rows that contain this text, ignoring case" },
} as const satisfies Options;

/** Whether a row passes `--filter`. */
export function matches(filter: string | undefined, row: readonly string[]): boolean {
  return filter === undefined || row.some((cell) => cell.toLowerCase().includes(filter.toLowerCase()));
}
