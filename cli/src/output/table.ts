import stringWidth from "string-width";
import { escapeLine } from "./control-characters.ts";

/** Longer text wraps in any terminal, and is slow to measure. */
const MEASURED_LENGTH_MAX = 256;

const GAP = "  ";

/** A column of a table. */
export interface Column {
  /** Its heading. */
  readonly heading: string;
  /** Cell alignment. Numbers are right-aligned. */
  readonly align: "left" | "right";
  /** Whether the column may be dropped if the table is too wide: from right to left, and a "last" one last. */
  readonly optional?: true | "last";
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
  const all = [columns.map((column) => column.heading), ...rows.map((row) => row.map(escapeLine))];
  const shown = columns.map((column, at) => ({ ...column, ...measured(all.map((row) => row[at] ?? "")) }));
  for (;;) {
    const first = shown.findLastIndex(({ optional }) => optional === true);
    const spare = first >= 0 ? first : shown.findIndex(({ optional }) => optional === "last");
    if (spare < 0 || all.every((_, row) => lineWidth(shown, row) <= widthMax)) break;
    shown.splice(spare, 1);
  }
  return all.map((_, row) =>
    shown
      .map(({ cells, width, align }) => withPadding(cells[row] ?? EMPTY_CELL, width, align))
      .join(GAP)
      .trimEnd(),
  );
}

/** Text with its width. Measuring is slow for text that is not ASCII, so each cell is measured once. */
interface Cell {
  readonly text: string;
  readonly width: number;
}

const EMPTY_CELL: Cell = { text: "", width: 0 };

interface MeasuredColumn extends Column {
  readonly cells: readonly Cell[];
  readonly width: number;
}

function measured(texts: readonly string[]): Pick<MeasuredColumn, "cells" | "width"> {
  const cells = texts.map((text) => ({ text, width: widthOf(text) }));
  // Avoids `Math.max(...cells)`, which overflows the stack at about 130,000 rows.
  return { cells, width: cells.reduce((widest, { width }) => Math.max(widest, width), 0) };
}

/** The position at which the last cell of a row that is not empty ends. */
function lineWidth(columns: readonly MeasuredColumn[], row: number): number {
  let start = 0;
  let end = 0;
  for (const { cells, width, align } of columns) {
    const cell = cells[row] ?? EMPTY_CELL;
    if (cell.width > 0) end = start + (align === "right" ? width : cell.width);
    start += width + GAP.length;
  }
  return end;
}

/** Formats name-value pairs in two columns, one pair per line. */
export function fieldLines(fields: readonly (readonly [name: string, value: string])[]): string {
  const width = Math.max(...fields.map(([name]) => widthOf(name)));
  return fields.map(([name, value]) => `${padded(name, width)}  ${escapeLine(value)}\n`).join("");
}

/** Pads text to `width` columns of a terminal, in which a character may take two columns, or none. */
export function padded(text: string, width: number, align: Column["align"] = "left"): string {
  return withPadding({ text, width: widthOf(text) }, width, align);
}

function withPadding(cell: Cell, width: number, align: Column["align"]): string {
  const padding = " ".repeat(Math.max(0, width - cell.width));
  return align === "right" ? padding + cell.text : cell.text + padding;
}

/** Returns the number of columns that text takes in a terminal. */
export function widthOf(text: string): number {
  return text.length > MEASURED_LENGTH_MAX ? text.length : stringWidth(text);
}
