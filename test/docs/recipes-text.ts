import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** Returns all recipes of the manual in the folder `docs`. A recorded release has them on one page. */
export function recipesText(docs: string): string {
  const folder = join(docs, "recipes");
  const pages = existsSync(folder)
    ? [...readdirSync(folder).map((page) => join(folder, page)), join(docs, "frameworks.md")]
    : [`${folder}.md`];
  return pages.map((page) => readFileSync(page, "utf8")).join("\n");
}
