import { serverFolders, workspaces } from "./arrows.ts";

/** Folders omitted from the diagram, because nearly all others import them and the edges would clutter it. */
const undrawn = new Set(["bounds", "api/bounds", "version"]);

/** Renders the allowed imports between workspaces and between server folders as a Mermaid diagram. */
export function drawnArrows(): string {
  const server = new Map([...serverFolders].filter(([name]) => !undrawn.has(name)));
  // Keyed by package name, since Mermaid allows no slash in an id.
  const nameOf = (folder: string): string => folder.split("/").at(-1) ?? "";
  const others = new Map(
    [...workspaces].filter(([name]) => name !== "test").map(([name, may]) => [nameOf(name), may.map(nameOf)]),
  );
  return [
    "```mermaid",
    "flowchart TD",
    ...arrowsOf(others).map((arrow) => `  ${arrow}`),
    "  subgraph server",
    ...arrowsOf(server).map((arrow) => `    ${arrow.replaceAll("/", "-")}`),
    "  end",
    "```",
  ].join("\n");
}

/** The dependency edges, without transitive ones. */
function arrowsOf(allowed: ReadonlyMap<string, readonly string[]>): string[] {
  const reaches = (from: string, to: string): boolean =>
    (allowed.get(from) ?? []).some((next) => next === to || reaches(next, to));
  return [...allowed].flatMap(([from, targets]) =>
    targets
      .filter((to) => allowed.has(to) && !targets.some((other) => other !== to && reaches(other, to)))
      .map((to) => `${from} --> ${to}`),
  );
}
