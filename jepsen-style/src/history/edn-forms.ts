import { HistoryError } from "./history-error.ts";

/** Maximum length of one EDN map, in characters. No real history has a longer one. */
const FORM_CHARACTERS_MAX = 64 * 2 ** 20;

/** Matches the text allowed between the maps of a history: enclosing brackets and tags. */
const BETWEEN = /^[\s,[\]()]*(?:#[\w./-]+\s*)?$/;

/** Marks the following map as discarded. */
const DISCARD = /#_\s*$/;

/**
 * Splits text, line by line, into its outermost maps, ignoring any vector or list around them, so that a
 * history need not be parsed as one value.
 */
export class EdnForms {
  readonly #onForm: (form: string, line: number) => void;
  #depth = 0;
  #inString = false;
  #parts: string[] = [];
  #length = 0;
  #startedAt = 0;
  #isDiscarded = false;

  /** The callback receives the text of each map and the line on which it begins. */
  constructor(onForm: (form: string, line: number) => void) {
    this.#onForm = onForm;
  }

  /** Reads one line. Throws a HistoryError for anything but a map. */
  read(text: string, line: number): void {
    let start = 0;
    for (let at = 0; at < text.length; at++) {
      const character = text[at];
      if (this.#inString) {
        if (character === "\\") at += 1;
        else if (character === '"') this.#inString = false;
        continue;
      }
      if (character === "\\") {
        at += 1;
      } else if (character === ";") {
        this.#take(text.slice(start, at), line);
        start = text.length;
        break;
      } else if (character === '"') {
        this.#inString = true;
      } else if (character === "{") {
        if (this.#depth === 0) {
          this.#take(text.slice(start, at), line);
          start = at;
          this.#startedAt = line;
        }
        this.#depth += 1;
      } else if (character === "}") {
        this.#depth -= 1;
        if (this.#depth < 0) throw new HistoryError(line, "expected a map, found }");
        if (this.#depth === 0) {
          this.#parts.push(text.slice(start, at + 1));
          start = at + 1;
          const form = this.#parts.join("\n");
          this.#parts = [];
          this.#length = 0;
          if (!this.#isDiscarded) this.#onForm(form, this.#startedAt);
          this.#isDiscarded = false;
        }
      }
    }
    this.#take(text.slice(start), line);
  }

  /** Throws a HistoryError when the text ends within a map. */
  end(line: number): void {
    if (this.#depth > 0 || this.#inString) {
      throw new HistoryError(line, `expected the end of the map that begins on line ${this.#startedAt}`);
    }
  }

  #take(text: string, line: number): void {
    if (this.#depth === 0) {
      this.#isDiscarded ||= DISCARD.test(text);
      if (BETWEEN.test(text.replace(DISCARD, ""))) return;
      throw new HistoryError(
        line,
        `expected a map such as {:process 0, :type :invoke, ...}, found ${text.trim()}`,
      );
    }
    this.#parts.push(text);
    this.#length += text.length;
    if (this.#length > FORM_CHARACTERS_MAX) {
      throw new HistoryError(line, `expected the end of the map that begins on line ${this.#startedAt}`);
    }
  }
}
