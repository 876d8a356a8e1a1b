/**
 * Assigns a number to each distinct string, and encodes the number as a fixed-length symbol, so that a state
 * can be a string of symbols.
 */
export class Vocabulary {
  /** Characters in a symbol: two of 16 bits suffice for more values than any history has. */
  static readonly SYMBOL_LENGTH = 2;

  readonly #numbers = new Map<string, number>();
  readonly #texts: string[] = [];

  /** How many texts have a number. */
  get size(): number {
    return this.#texts.length;
  }

  /** The symbol that stands for the text. */
  symbolOf(text: string): string {
    return symbol(this.numberOf(text));
  }

  /** The text's number, from 0 in the order of their first mention. */
  numberOf(text: string): number {
    let number = this.#numbers.get(text);
    if (number === undefined) {
      number = this.#texts.length;
      this.#numbers.set(text, number);
      this.#texts.push(text);
    }
    return number;
  }

  /** The text of that number. */
  textOf(number: number): string {
    return this.#texts[number] ?? "";
  }
}

/** The symbol for a number. */
export function symbol(number: number): string {
  return String.fromCharCode(number & 0xffff, number >>> 16);
}

/** The number of the symbol at a position in a string of symbols. */
export function numberAt(symbols: string, place: number): number {
  const at = place * Vocabulary.SYMBOL_LENGTH;
  return symbols.charCodeAt(at) + symbols.charCodeAt(at + 1) * 2 ** 16;
}

/** The string of symbols with the one at this position replaced. */
export function replaceAt(symbols: string, place: number, number: number): string {
  const at = place * Vocabulary.SYMBOL_LENGTH;
  return symbols.slice(0, at) + symbol(number) + symbols.slice(at + Vocabulary.SYMBOL_LENGTH);
}
