import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { loadCatalogue } from "../../cli/src/catalogue.ts";
import { parseArguments } from "../../cli/src/command-line/parse.ts";

const ROOT = join(import.meta.dirname, "../..");

const pagesIn = (folder: string): string[] =>
  readdirSync(join(ROOT, folder)).flatMap((name) => (name.endsWith(".md") ? [join(folder, name)] : []));

it("every command that the manual names exists", async () => {
  const catalogue = await loadCatalogue();
  const named = new Map<string, string>();
  for (const page of [
    "README.md",
    ...pagesIn("docs"),
    ...pagesIn("docs/recipes"),
    ...pagesIn("docs/reference"),
    ...pagesIn("docs/runbooks"),
  ]) {
    const text = readFileSync(join(ROOT, page), "utf8");
    for (const [, words = ""] of text.matchAll(/(?:`|^)quorate ([a-z]+(?: [a-z][a-z-]*)?)/gm))
      named.set(words, page);
  }
  const missing = [...named].filter(([line]) => {
    const words = line.split(" ");
    if (words[0] === "help" || words[0] === "version") return false;
    const { topic } = parseArguments(words, catalogue);
    return topic === undefined || ("commands" in topic && words.length > 1);
  });
  expect(named.size).toBeGreaterThan(50);
  expect(missing).toEqual([]);
});
