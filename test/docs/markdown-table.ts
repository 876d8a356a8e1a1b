/** Formats the rows as a Markdown table, with the first row as the header. */
export function markdownTable(rows: readonly (readonly string[])[]): string {
  const [head = [], ...body] = rows.map((row) => row.map((cell) => cell.replaceAll("|", "\\|")));
  const line = (row: readonly string[]): string => `| ${row.join(" | ")} |`;
  return [line(head), line(head.map(() => "---")), ...body.map(line)].join("\n");
}

/**
 * Replaces the first table under `heading` with `table`.
 * @throws Error if the heading or the table does not exist.
 */
export function withTable(document: string, heading: string, table: string): string {
  const at = `\n${document}`.indexOf(`\n${heading}\n`);
  const [old] = at < 0 ? [] : (/^\|.*(?:\n\|.*)*/m.exec(document.slice(at)) ?? []);
  if (old === undefined) throw new Error(`there is no table below "${heading}"`);
  return document.slice(0, at) + document.slice(at).replace(old, () => table);
}
