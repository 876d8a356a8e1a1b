import { textOf } from "./canonical.ts";

/** An EDN syntax error, with its position and what was expected. */
export class EdnError extends Error {
  override readonly name = "EdnError";
}

const DELIMITERS = new Set(' \t\r\n,()[]{}";'.split(""));
const CHARACTER_NAMES: ReadonlyMap<string, string> = new Map([
  ["newline", "\n"],
  ["return", "\r"],
  ["space", " "],
  ["tab", "\t"],
]);
const NUMBER = /^[+-]?\d+(?:\.\d*)?(?:[eE][+-]?\d+)?[MN]?$/;

const INTEGER = /^[+-]?\d+N?$/;

/** Maximum nesting depth. No history needs more, and deeper nesting could overflow the stack. */
const DEPTH_MAX = 200;

/**
 * Parses the single value in the text into its JSON equivalent: keywords and symbols are strings, keywords
 * with their colon; lists, vectors and sets are arrays, sets sorted by their text; maps are objects. Tags are
 * dropped, also those of records. Whole numbers that a double cannot hold exactly are bigints. Throws {@link
 * EdnError}.
 */
export function parseEdn(text: string): unknown {
  const parser = new EdnParser(text);
  const value = parser.value(0);
  parser.end();
  return value;
}

/** Parses the value at the start of the text, and returns it with the number of its characters. */
export function parseFirstEdn(text: string): { readonly value: unknown; readonly length: number } {
  const parser = new EdnParser(text);
  return { value: parser.value(0), length: parser.position };
}

class EdnParser {
  readonly #text: string;
  #at = 0;

  constructor(text: string) {
    this.#text = text;
  }

  get position(): number {
    return this.#at;
  }

  /** Throws if anything but white space is left. */
  end(): void {
    this.#skip(0);
    if (this.#at < this.#text.length) throw this.#error("expected nothing more");
  }

  value(depth: number): unknown {
    if (depth > DEPTH_MAX) throw this.#error(`expected at most ${DEPTH_MAX} levels`);
    this.#skip(depth);
    const first = this.#text[this.#at];
    switch (first) {
      case undefined:
        throw this.#error("expected a value");
      case '"':
        return this.#string();
      case "[":
        return this.#sequence("]", depth);
      case "(":
        return this.#sequence(")", depth);
      case "{":
        return this.#map(depth);
      case "\\":
        return this.#character();
      case "#":
        return this.#dispatch(depth);
      case ")":
      case "]":
      case "}":
        throw this.#error("expected a value");
      default:
        return this.#atom();
    }
  }

  #dispatch(depth: number): unknown {
    this.#at += 1;
    if (this.#text[this.#at] === "{") {
      return this.#sequence("}", depth)
        .map((element) => [textOf(element), element] as const)
        .sort(([a], [b]) => (a < b ? -1 : 1))
        .map(([, element]) => element);
    }
    this.#token();
    return this.value(depth + 1);
  }

  #sequence(closing: string, depth: number): unknown[] {
    this.#at += 1;
    const values: unknown[] = [];
    for (;;) {
      this.#skip(depth);
      if (this.#text[this.#at] === closing) {
        this.#at += 1;
        return values;
      }
      values.push(this.value(depth + 1));
    }
  }

  #map(depth: number): Readonly<Record<string, unknown>> {
    const parts = this.#sequence("}", depth);
    if (parts.length % 2 !== 0) throw this.#error("expected a value for each key of the preceding map");
    return Object.fromEntries(
      Array.from({ length: parts.length / 2 }, (_, n) => {
        const key = parts[2 * n];
        return [typeof key === "string" ? key : textOf(key), parts[2 * n + 1]];
      }),
    );
  }

  #string(): string {
    const start = this.#at;
    let escaped = false;
    for (this.#at += 1; this.#at < this.#text.length; this.#at++) {
      const character = this.#text[this.#at];
      if (character === "\\") {
        escaped = true;
        this.#at += 1;
      } else if (character === '"') {
        this.#at += 1;
        const raw = this.#text.slice(start, this.#at);
        return escaped ? this.#unescape(raw) : raw.slice(1, -1);
      }
    }
    throw this.#error("expected the end of a string");
  }

  /** EDN has the same escapes as JSON, but allows literal line breaks. */
  #unescape(raw: string): string {
    try {
      return String(JSON.parse(raw.replaceAll("\n", "\\n").replaceAll("\r", "\\r").replaceAll("\t", "\\t")));
    } catch {
      throw this.#error('expected a string with escapes such as \\n, \\" or \\u0041');
    }
  }

  #character(): string {
    this.#at += 1;
    // The character itself can be a delimiter.
    const token = this.#token() || (this.#text[this.#at++] ?? "");
    if (token.length > 4 && token.startsWith("u"))
      return String.fromCharCode(Number.parseInt(token.slice(1), 16));
    return CHARACTER_NAMES.get(token) ?? token;
  }

  #atom(): unknown {
    const token = this.#token();
    if (token === "nil") return null;
    if (token === "true") return true;
    if (token === "false") return false;
    if (!NUMBER.test(token)) return token;
    const number = Number.parseFloat(token);
    if (!Number.isInteger(number) || Number.isSafeInteger(number)) return number;
    return INTEGER.test(token) ? BigInt(token.replace(/^\+|N$/g, "")) : token;
  }

  #token(): string {
    const start = this.#at;
    while (this.#at < this.#text.length && !DELIMITERS.has(this.#text[this.#at] ?? "")) this.#at += 1;
    return this.#text.slice(start, this.#at);
  }

  /** Skips white space, commas, comments and discarded values. */
  #skip(depth: number): void {
    for (;;) {
      const character = this.#text[this.#at];
      if (character === ";") {
        const end = this.#text.indexOf("\n", this.#at);
        this.#at = end === -1 ? this.#text.length : end;
      } else if (character === "#" && this.#text[this.#at + 1] === "_") {
        this.#at += 2;
        this.value(depth + 1);
      } else if (character !== undefined && " \t\r\n,".includes(character)) {
        this.#at += 1;
      } else {
        return;
      }
    }
  }

  #error(message: string): EdnError {
    const found = this.#text.slice(this.#at, this.#at + 20);
    return new EdnError(`${message}, found ${found === "" ? "the end" : JSON.stringify(found)}`);
  }
}
