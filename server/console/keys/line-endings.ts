import { commonEnds } from "./changes.ts";

/** The number of removed lines, before and after its position, among which an edited line's origin is sought. */
const NEARBY_LINES = 20;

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
 * ending, also if it was edited, and other lines end with a line feed.
 */
export function withLineEndings(edited: string, ending: LineEnding, original: string): string {
  if (ending !== "mixed") return ending === "lf" ? edited : edited.replaceAll("\n", "\r\n");
  const before = original.split(/(?<=\n)/);
  const after = edited.split(/(?<=\n)/);
  const { head, tail } = commonEnds(before.map(withLineFeeds), after);
  const middle = withEndingsOf(
    before.slice(head, before.length - tail),
    after.slice(head, after.length - tail),
  );
  return [before.slice(0, head), middle, before.slice(before.length - tail)].flat().join("");
}

/** Gives each line the ending of the old line that has the same content, or else is most like it. */
function withEndingsOf(old: readonly string[], lines: readonly string[]): string[] {
  const unused = new Map<string, number[]>();
  for (const [at, line] of [...old.entries()].reverse()) {
    const same = unused.get(withLineFeeds(line)) ?? [];
    same.push(at);
    unused.set(withLineFeeds(line), same);
  }
  const origins = lines.map((line) => unused.get(line)?.pop());
  const kept = new Set(origins);
  const removed = old.filter((_, at) => !kept.has(at));
  let added = 0;
  return lines.map((line, at) => {
    const same = old[origins[at] ?? -1];
    if (same !== undefined) return same;
    const nearby = removed.slice(Math.max(0, added - NEARBY_LINES), added + NEARBY_LINES);
    added += 1;
    return mostAlike(line, nearby)?.endsWith("\r\n") === true ? line.replace("\n", "\r\n") : line;
  });
}

/** The candidate that shares the most characters with the start and the end of a line, if any does. */
function mostAlike(line: string, candidates: readonly string[]): string | undefined {
  const text = line.replace("\n", "");
  let best: { readonly line?: string; readonly shared: number } = { shared: 0 };
  for (const candidate of candidates) {
    const old = candidate.replace(/\r?\n$/, "");
    const { head, tail } = commonEnds(old, text);
    // Any line may have been typed into an empty one.
    const shared = old === "" ? 0.5 : head + tail;
    if (shared > best.shared) best = { line: candidate, shared };
  }
  return best.line;
}
