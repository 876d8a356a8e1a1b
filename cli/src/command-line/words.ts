import { CommandFailure } from "../errors/command-failure.ts";
import { exitCode } from "../errors/exit-code.ts";

const piece = /'([^']*)'|"((?:[^"\\]|\\[\s\S])*)"|\\([\s\S])|([^\s'"\\]+)|(\s+)/y;

/**
 * Splits a line into words like a shell: single quotes keep everything; in double quotes a backslash escapes
 * `$`, a backtick, a double quote and itself, and is kept before anything else. Variables and patterns are
 * not expanded. A `#` at the start of a word begins a comment.
 *
 * @throws CommandFailure (usage) when a quote is not closed.
 */
export function wordsOf(line: string): string[] {
  const text = line.trim();
  const words: string[] = [];
  let word: string | undefined;
  for (let at = 0; at < text.length; at = piece.lastIndex) {
    if (word === undefined && text[at] === "#") break;
    piece.lastIndex = at;
    const [, single, double, escaped, plain, space] = piece.exec(text) ?? [];
    const part = single ?? double?.replace(/\\([$`"\\])/g, "$1") ?? escaped ?? plain;
    if (part !== undefined) word = (word ?? "") + part;
    else if (space === undefined)
      throw new CommandFailure(exitCode.usage, `a quote is not closed: ${text.slice(at)}`);
    else if (word !== undefined) {
      words.push(word);
      word = undefined;
    }
  }
  return word === undefined ? words : [...words, word];
}
