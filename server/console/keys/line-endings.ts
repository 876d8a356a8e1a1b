/** How the lines of a text end. */
export type LineEnding = "lf" | "crlf" | "mixed";

export function lineEndingOf(text: string): LineEnding {
  if (!text.includes("\r\n")) return "lf";
  return /(?<!\r)\n/.test(text) ? "mixed" : "crlf";
}

/** Converts line endings to line feeds, which the editor uses internally. */
export function withLineFeeds(text: string): string {
  return text.replaceAll("\r\n", "\n");
}

/**
 * Converts the editor's text to the given line endings. With `mixed`, each line of `original` keeps its
 * ending, and new lines end with a line feed.
 */
export function withLineEndings(edited: string, ending: LineEnding, original: string): string {
  if (ending !== "mixed") return ending === "lf" ? edited : edited.replaceAll("\n", "\r\n");
  const [before, after] = [original.split(/(?<=\n)/), edited.split(/(?<=\n)/)];
  const isKept = (at: number): boolean => withLineFeeds(before.at(at) ?? "") === after.at(at);
  const shorter = Math.min(before.length, after.length);
  let [head, tail] = [0, 0];
  while (head < shorter && isKept(head)) head += 1;
  while (head + tail < shorter && isKept(-1 - tail)) tail += 1;
  // Between the first and the last change, lines are matched by their content.
  const unused = new Map<string, string[]>();
  for (const line of before.slice(head, before.length - tail).reverse()) {
    const same = unused.get(withLineFeeds(line)) ?? [];
    same.push(line);
    unused.set(withLineFeeds(line), same);
  }
  const middle = after.slice(head, after.length - tail).map((line) => unused.get(line)?.pop() ?? line);
  return [before.slice(0, head), middle, before.slice(before.length - tail)].flat().join("");
}
