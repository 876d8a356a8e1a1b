import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { describeLevels } from "@quorate/common/feature-levels";
import { expect, it } from "vitest";
import { markdownTable, withTable } from "./markdown-table.js";

const path = fileURLToPath(new URL("../../docs/compatibility.md", import.meta.url));

// `npx vitest run test/docs -u` regenerates the table.
it("the compatibility page lists every feature level", async () => {
  const rows = describeLevels().map(({ level, feature }) => [String(level), feature]);
  const table = markdownTable([["Level", "Enables"], ...rows]);
  await expect(withTable(readFileSync(path, "utf8"), "### Feature levels", table)).toMatchFileSnapshot(path);
});
