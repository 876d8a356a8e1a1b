import { escapeLine } from "./control-characters.ts";
import { type Column, padded, tableLines, widthOf } from "./table.ts";

/** The minimum column width in a streamed table, where later rows are not known in advance. */
const GROWING_WIDTH_MIN = 12;
/** The maximum width: one long value must not push all others off the screen. */
const GROWING_WIDTH_MAX = 40;

/** Formats a document as a table, with one row per list element, or one row per field if it is not a list. */
export function documentTable(document: object, elements: readonly object[] | undefined): string {
  if (elements === undefined) {
    const rows = Object.entries(document).map(([name, value]) => [name, cell(value)]);
    return text(tableLines([column("FIELD", false), column("VALUE", false)], rows));
  }
  if (elements.length === 0) return "";
  const names = [...new Set(elements.flatMap((row) => Object.keys(row)))];
  const rows = elements.map((row) => names.map((name) => cell(fieldOf(row, name))));
  const columns = names.map((name, at) =>
    column(
      name,
      rows.every((row) => isNumber(row[at] ?? "")),
    ),
  );
  return text(tableLines(columns, rows));
}

/** Prints a table incrementally. The header is printed again when a row introduces a new field. */
export class GrowingTable {
  #names: readonly string[] = [];
  #widths: readonly number[] = [];

  /** Formats the next row, preceded by headings if needed. */
  row(row: object): string {
    const names = [...new Set([...this.#names, ...Object.keys(row)])];
    const cells = names.map((name) => cell(fieldOf(row, name)));
    if (names.length === this.#names.length) return text([this.#line(cells)]);
    this.#names = names;
    this.#widths = names.map((name, at) =>
      Math.min(GROWING_WIDTH_MAX, Math.max(GROWING_WIDTH_MIN, name.length, widthOf(cells[at] ?? ""))),
    );
    return text([this.#line(names.map(heading)), this.#line(cells)]);
  }

  #line(cells: readonly string[]): string {
    return cells
      .map((each, at) => padded(each, this.#widths[at] ?? 0))
      .join("  ")
      .trimEnd();
  }
}

function column(name: string, numeric: boolean): Column {
  return { heading: heading(name), align: numeric ? "right" : "left" };
}

/** Converts a field name to a column heading: `modRevision` becomes `MOD REVISION`. */
function heading(name: string): string {
  return name.replace(/(?<=[a-z])[A-Z]/g, " $&").toUpperCase();
}

function cell(value: unknown): string {
  if (value === undefined || value === null || value === "") return "-";
  return escapeLine(isObject(value) ? JSON.stringify(value) : String(value));
}

function fieldOf(row: object, name: string): unknown {
  return Object.entries(row).find(([key]) => key === name)?.[1];
}

function isObject(value: unknown): value is object {
  return typeof value === "object" && value !== null;
}

function isNumber(text: string): boolean {
  return /^(?:-|\d+)$/.test(text);
}

function text(lines: readonly string[]): string {
  return lines.map((line) => `${line}\n`).join("");
}
