import type { Terminal } from "../terminal.ts";

// Any text may come from another user of the cluster, and must not control the reader's terminal. So all text
// is escaped on its way out, and a command marks the control sequences that are its own.

/** Precedes a control character that is meant. It is never printed, so no stored text can contain it. */
const MARK = Math.random().toString(36).slice(2).padEnd(10, "0");

const controls = new RegExp(`(${MARK})?(\\p{Cc})`, "gu");
const shortForms: Readonly<Record<string, string>> = { "\n": "\\n", "\r": "\\r", "\t": "\\t" };

/** Marks a control sequence of the program itself, such as a colour, so that it reaches the terminal. */
export function ownSequence(sequence: string): string {
  return sequence.replace(/\p{Cc}/gu, `${MARK}$&`);
}

/** Escapes the control characters of a text that must stay on one line, including tabs and line breaks. */
export function escapeLine(text: string): string {
  return text.replace(controls, (found, mark, character) =>
    mark === undefined ? escaped(character) : found,
  );
}

/** Returns a text as it is printed: only tabs, line breaks and marked sequences are not escaped. */
export function printable(text: string): string {
  return text.replace(controls, (_, mark, character) =>
    mark !== undefined || character === "\n" || character === "\t" ? character : escaped(character),
  );
}

/** Wraps a terminal, so that all text is {@link printable}. Bytes are data, and are written unchanged. */
export function escaping(terminal: Terminal): Terminal {
  return {
    ...terminal,
    out: (data) => terminal.out(typeof data === "string" ? Buffer.from(printable(data)) : data),
    error: (line) => terminal.error(printable(line)),
    confirm: (question) => terminal.confirm(printable(question)),
    promptSecret: (question) => terminal.promptSecret(printable(question)),
    // The window can be resized.
    get columns() {
      return terminal.columns;
    },
    get rows() {
      return terminal.rows;
    },
  };
}

function escaped(character: string): string {
  return shortForms[character] ?? `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
}
