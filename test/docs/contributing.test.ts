import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, it } from "vitest";

const root = fileURLToPath(new URL("../..", import.meta.url));
const read = (path: string): string => readFileSync(join(root, path), "utf8");

/** Returns the names in backquotes in the first column of the table whose header starts with `title`. */
function firstColumn(page: string, title: string): string[] {
  const table = read(page)
    .split("\n\n")
    .find((block) => block.startsWith(`| ${title} |`));
  if (table === undefined) throw new Error(`${page} has no table that starts with "${title}"`);
  const cells = table.split("\n").map((row) => row.split("|")[1] ?? "");
  return [...cells.join().matchAll(/`([^`]+)`/g)].map(([, name = ""]) => name);
}

it("CONTRIBUTING.md lists exactly the npm scripts", () => {
  const { scripts } = JSON.parse(read("package.json"));
  expect(firstColumn("CONTRIBUTING.md", "Script").sort()).toEqual(Object.keys(scripts).sort());
});

it("the first change of CONTRIBUTING.md can still be made", () => {
  const file = "sdk/src/endpoints/endpoint-pool.ts";
  expect(read("CONTRIBUTING.md")).toContain(file);
  expect(read(file)).toContain("export function parseEndpoints");
  expect(read(file)).toContain("expected host:port");
});

it("test/README.md lists every directory of tests", () => {
  const listed = firstColumn("test/README.md", "Where");
  const directories = readdirSync(join(root, "test"), { withFileTypes: true })
    .filter((item) => item.isDirectory() && !["dist", "node_modules"].includes(item.name))
    .map(({ name }) => `test/${name}/`);
  expect(directories.filter((path) => !listed.includes(path))).toEqual([]);
});

it.each(["test/README.md", "server/LIBRARY-INTERNALS.md"])(
  "the table of %s names paths that exist",
  (page) => {
    const paths = firstColumn(page, "Where");
    expect(paths.length).toBeGreaterThan(0);
    expect(paths.filter((path) => !existsSync(join(root, path)))).toEqual([]);
  },
);
