/**
 * Assigns a number to each distinct string, and encodes the number as a fixed-length symbol, so that a state
 * can be a string of symbols.
 */
export class Vocabulary {
  /** The length of a symbol. Two 16-bit characters can encode more values than any history contains. */
  static readonly SYMBOL_LENGTH = 2;

  readonly #numbers = new Map<string, number>();
  readonly #texts: string[] = [];

  /** The number of interned strings. */
  get size(): number {
    return this.#texts.length;
  }

  /** Interns a string and returns its fixed-length symbol. */
  symbolOf(text: string): string {
    return symbol(this.numberOf(text));
  }

  /** Interns a string and returns its ID. IDs are assigned from 0 in order of first use. */
  numberOf(text: string): number {
    let number = this.#numbers.get(text);
    if (number === undefined) {
      number = this.#texts.length;
      this.#numbers.set(text, number);
      this.#texts.push(text);
    }
    return number;
  }

  /** Returns the string with the given ID. */
  textOf(number: number): string {
    return this.#texts[number] ?? "";
  }
}

/** Encodes a number as a fixed-length symbol. */
export function symbol(number: number): string {
  return String.fromCharCode(number & 0xffff, number >>> 16);
}

/** Decodes the symbol that begins at character `at`. */
export function numberAt(symbols: string, at: number): number {
  return symbols.charCodeAt(at) + symbols.charCodeAt(at + 1) * 2 ** 16;
}

/** Returns a copy of `symbols` with the symbol at character `at` replaced. */
export function replaceAt(symbols: string, at: number, number: number): string {
  return symbols.slice(0, at) + symbol(number) + symbols.slice(at + Vocabulary.SYMBOL_LENGTH);
}
