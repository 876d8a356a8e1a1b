import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { expect, it } from "vitest";
import { limitTables } from "./limit-tables.js";
import { markdownTable, withTable } from "./markdown-table.js";

const path = fileURLToPath(new URL("../../docs/limits.md", import.meta.url));

// `npx vitest run test/docs -u` regenerates the tables.
it("the limits page has the values that the code enforces", async () => {
  const page = Object.entries(limitTables).reduce(
    (text, [heading, rows]) =>
      withTable(text, `## ${heading}`, markdownTable([["Limit", "Value", "When exceeded"], ...rows])),
    readFileSync(path, "utf8"),
  );
  await expect(page).toMatchFileSnapshot(path);
});
