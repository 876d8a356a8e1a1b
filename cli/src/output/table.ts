import { escapeLine } from "./control-characters.js";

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
 * columns until the table fits in `widthMax` characters.
 */
export function tableLines(
  columns: readonly Column[],
  rows: readonly (readonly string[])[],
  widthMax = Number.POSITIVE_INFINITY,
): string[] {
  const lines = allLines(columns, rows);
  const spare = columns.findLastIndex(({ optional }) => optional);
  if (spare < 0 || lines.every((line) => line.length <= widthMax)) return lines;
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
    all.reduce((widest, row) => Math.max(widest, (row[at] ?? "").length), 0),
  );
  return all.map((row) =>
    columns
      .map((column, at) => {
        const cell = row[at] ?? "";
        const width = widths[at] ?? 0;
        return column.align === "right" ? cell.padStart(width) : cell.padEnd(width);
      })
      .join("  ")
      .trimEnd(),
  );
}

/** Formats name-value pairs in two columns, one pair per line. */
export function fieldLines(fields: readonly (readonly [name: string, value: string])[]): string {
  const width = Math.max(...fields.map(([name]) => name.length));
  return fields.map(([name, value]) => `${name.padEnd(width)}  ${escapeLine(value)}\n`).join("");
}
