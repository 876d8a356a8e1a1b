import { EdnError, parseEdn } from "./edn.ts";
import { EdnForms } from "./edn-forms.ts";
import { type Fields, isMap } from "./event.ts";
import { HistoryError } from "./history-error.ts";

/** Reads a history line by line. */
export interface Dialect {
  /** Reads one line that is not blank; lines count from 1. Throws a HistoryError for what it cannot read. */
  read(text: string, line: number): void;
  /** Called at the end with the last line's number. Throws a HistoryError if something was left unclosed. */
  end?(line: number): void;
}

/** Receives each event or record. `independent`: the file marks the value as a key and the actual value. */
export type OnFields = (fields: Fields, line: number, independent?: boolean) => void;

/** Jepsen's EDN tag for a pair of a key and a value. */
export const INDEPENDENT = "#jepsen.independent/tuple";

/** Returns a parser for JSON Lines, with one object per line. */
export function jsonLines(onFields: OnFields): Dialect {
  return { read: (text, line) => onFields(parseObject(text, line), line) };
}

/**
 * Parses EDN maps or JSON objects in any layout, in sequence or in one array. One parser handles both,
 * because an opening bracket does not reveal the format.
 */
export function forms(onFields: OnFields): Dialect {
  return new EdnForms((form, line) => {
    if (/^\{\s*"[^"]*":|^\{\s*"[^"]*"\s*:\s/.test(form)) {
      onFields(parseObject(form, line), line);
      return;
    }
    const entries = Object.entries(Object(atLine(line, () => parseEdn(form))));
    const fields: Fields = Object.fromEntries(entries.map(([name, value]) => [nameOf(name), value]));
    onFields({ ...fields, type: nameOf(fields.type), f: nameOf(fields.f) }, line, form.includes(INDEPENDENT));
  });
}

/** Returns the name of an EDN keyword. Other values are returned unchanged. */
export function nameOf(value: unknown): unknown {
  return typeof value === "string" && value.startsWith(":") ? value.slice(1) : value;
}

/** Runs an EDN parser, and adds the line to its errors. */
export function atLine<Result>(line: number, parse: () => Result): Result {
  try {
    return parse();
  } catch (error) {
    throw error instanceof EdnError ? new HistoryError(line, error.message) : error;
  }
}

function parseObject(text: string, line: number): Fields {
  let parsed: unknown;
  try {
    parsed = JSON.parse(text);
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    throw new HistoryError(line, `expected one JSON object (${reason})`);
  }
  if (!isMap(parsed)) {
    throw new HistoryError(line, "expected a JSON object with process, type, f, key, value and time");
  }
  return parsed;
}
