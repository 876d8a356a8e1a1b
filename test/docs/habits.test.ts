import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { expect, it } from "vitest";
import { equivalentOf, habits } from "../../cli/src/command-line/habits.js";
import { markdownTable, withTable } from "./markdown-table.js";

const path = fileURLToPath(new URL("../../docs/migration.md", import.meta.url));

// `npx vitest run test/docs -u` regenerates the table.
it("the documented equivalents of other tools' commands match the command line's suggestions", async () => {
  const byAnswer = new Map<string, string[]>();
  // The page is about coordination services.
  for (const habit of habits.filter(([service]) => service !== "kubectl")) {
    const there = byAnswer.get(equivalentOf(habit)) ?? [];
    byAnswer.set(equivalentOf(habit), [...there, `\`${habit[0]} ${habit[1]}\``]);
  }
  // An answer that is only a command has the same meaning.
  const rows = [...byAnswer]
    .filter(([here]) => !/^`[^`]*`$/.test(here))
    .map(([here, there]) => [there.join(", "), here]);
  const table = markdownTable([["There", "Here"], ...rows]);
  await expect(withTable(readFileSync(path, "utf8"), "## Commands", table)).toMatchFileSnapshot(path);
});
