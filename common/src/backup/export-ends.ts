// An export marks its first and its last key, so that a reader can tell whether it is complete. The marks are
// invisible to a parser: in JSON, a space or a tab before the line's closing brace, and in YAML, comments.

const YAML_START = "# quorate export: start";
const YAML_END = "# quorate export: end";

/** Adds the marks to the line of JSON, or the YAML document, of a key. */
export function withEndMarks(text: string, isFirst: boolean, isLast: boolean): string {
  if (!isFirst && !isLast) return text;
  if (text.startsWith("{"))
    return `${text.slice(0, -"}\n".length)}${isFirst ? " " : ""}${isLast ? "\t" : ""}}\n`;
  return `${isFirst ? `${YAML_START}\n` : ""}${text}${isLast ? `${YAML_END}\n` : ""}`;
}

/** Whether the lines are those of one or more exports, each from its start to its end. */
export async function isCompleteExport(lines: AsyncIterable<string> | Iterable<string>): Promise<boolean> {
  let state: "empty" | "open" | "complete" = "empty";
  for await (const untrimmed of lines) {
    const line = untrimmed.trimEnd();
    const marks = line.startsWith("{") ? line.slice(-3) : "";
    if (line === YAML_START || / \t?}$/.test(marks)) {
      if (state === "open") return false;
      state = "open";
    }
    const isEnd = line === YAML_END || marks.endsWith("\t}");
    if (state !== "open" && (isEnd || /^[^#]/.test(line))) return false;
    if (isEnd) state = "complete";
  }
  return state === "complete";
}
