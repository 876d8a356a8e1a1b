import { markdownTable, withTable } from "../../docs/markdown-table.js";
import { stores } from "./stores.js";

const HEADING = "## Longest turns";
const HEAD = ["Data", "Request", "Leader", "Follower", "Follower", "Collector"];

/** How a row shows a node that had no turn worth telling. */
export const SHORT = "under 10";

/**
 * The document with these rows in the table of the longest turns, in place of those of the same store. Rows
 * of which no node had such a turn are left out.
 * @throws Error when it has no such table.
 */
export function withRows(document: string, store: string, rows: readonly (readonly string[])[]): string {
  const long = rows.filter((row) => row.slice(1, -1).some((turn) => turn !== SHORT));
  const section = document.slice(document.indexOf(`\n${HEADING}\n`));
  const known = section
    .split("\n")
    .filter((line) => line.startsWith("| "))
    .map((line) => line.slice(2, -2).split(" | "));
  const all = Object.values(stores).flatMap((each) =>
    each === store ? long.map((row) => [store, ...row]) : known.filter(([stored]) => stored === each),
  );
  return withTable(document, HEADING, markdownTable([HEAD, ...all]));
}
