import type { Colors } from "../output/colors.ts";
import { type Column, tableLines } from "../output/table.ts";
import type { NodeLine } from "./cluster-view.ts";

/** The properties of the terminal that a table is printed on. */
export interface Screen {
  /** The terminal width in characters; unlimited if absent. */
  readonly columns?: number | undefined;
  readonly colors?: Colors;
}

const columns: readonly Column[] = [
  { heading: "NAME", align: "left" },
  { heading: "ENDPOINT", align: "left" },
  { heading: "ROLE", align: "left" },
  { heading: "TERM", align: "right", optional: true },
  { heading: "REVISION", align: "right" },
  { heading: "APPLIED", align: "right", optional: true },
  { heading: "HISTORY", align: "left", optional: true },
  { heading: "VERSION", align: "left", optional: "last" },
];

/** Formats the nodes as a table, highlighting the leader and unreachable nodes. */
export function nodeTable(nodes: readonly NodeLine[], { columns: widthMax, colors }: Screen = {}): string[] {
  const [headings = "", ...lines] = tableLines(
    columns,
    nodes.map((node) => [
      node.name ?? "-",
      node.endpoint === "" ? "-" : node.endpoint,
      node.role,
      ...[node.term, node.revision, node.appliedIndex, node.history, node.version].map((value) =>
        value === null ? "-" : String(value),
      ),
    ]),
    widthMax,
  );
  if (colors === undefined) return [headings, ...lines];
  return [colors.bold(headings), ...lines.map((line, at) => painted(line, nodes[at]?.role, colors))];
}

function painted(line: string, role: NodeLine["role"] | undefined, colors: Colors): string {
  switch (role) {
    case "leader":
      return colors.green(line);
    case "unreachable":
    case "unheard":
      return colors.red(line);
    default:
      return line;
  }
}
