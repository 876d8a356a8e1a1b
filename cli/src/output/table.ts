import stringWidth from "string-width";
import { escapeLine } from "./control-characters.js";

/** Longer text wraps in any terminal, and Node.js 20 takes quadratic time to measure it. */
const MEASURED_LENGTH_MAX = 256;

/** A column of a table. */
export interface Column {
  /** Its heading. */
  readonly heading: string;
  /** Cell alignment. Numbers are right-aligned. */
  readonly align: "left" | "right";
  /** Whether the column may be dropped if the table is too wide. The last such column is dropped first. */
  readonly optional?: true;
}

/**
 * Formats a table with a header row, two spaces between columns, and no trailing spaces. Drops optional
 * columns until the table fits in `widthMax` columns of a terminal.
 */
export function tableLines(
  columns: readonly Column[],
  rows: readonly (readonly string[])[],
  widthMax = Number.POSITIVE_INFINITY,
): string[] {
  const lines = allLines(columns, rows);
  const spare = columns.findLastIndex(({ optional }) => optional);
  if (spare < 0 || lines.every((line) => widthOf(line) <= widthMax)) return lines;
  return tableLines(
    columns.toSpliced(spare, 1),
    rows.map((row) => row.toSpliced(spare, 1)),
    widthMax,
  );
}

function allLines(columns: readonly Column[], rows: readonly (readonly string[])[]): string[] {
  const all = [columns.map((column) => column.heading), ...rows.map((row) => row.map(escapeLine))];
  // Avoids `Math.max(...cells)`, which overflows the stack at about 130,000 rows.
  const widths = columns.map((_, at) =>
    all.reduce((widest, row) => Math.max(widest, widthOf(row[at] ?? "")), 0),
  );
  return all.map((row) =>
    columns
      .map((column, at) => padded(row[at] ?? "", widths[at] ?? 0, column.align))
      .join("  ")
      .trimEnd(),
  );
}

/** Formats name-value pairs in two columns, one pair per line. */
export function fieldLines(fields: readonly (readonly [name: string, value: string])[]): string {
  const width = Math.max(...fields.map(([name]) => widthOf(name)));
  return fields.map(([name, value]) => `${padded(name, width)}  ${escapeLine(value)}\n`).join("");
}

/** Pads text to `width` columns of a terminal, in which a character may take two columns, or none. */
export function padded(text: string, width: number, align: Column["align"] = "left"): string {
  const padding = " ".repeat(Math.max(0, width - widthOf(text)));
  return align === "right" ? padding + text : text + padding;
}

/** Returns the number of columns that text takes in a terminal. */
export function widthOf(text: string): number {
  return text.length > MEASURED_LENGTH_MAX ? text.length : stringWidth(text);
}
