import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { expect, it } from "vitest";
import { metricDefinitions } from "../../server/src/observability/metrics.js";
import { markdownTable, withTable } from "./markdown-table.js";

const path = fileURLToPath(new URL("../../docs/monitoring.md", import.meta.url));

// `npx vitest run test/docs -u` regenerates the table.
it("the documented metrics match the server's definitions", async () => {
  const rows = Object.entries(metricDefinitions).map(([name, { type, help }]) => [
    `\`quorate_${name}\``,
    type,
    help,
  ]);
  const table = markdownTable([["Metric", "Type", ""], ...rows]);
  await expect(withTable(readFileSync(path, "utf8"), "## Metrics", table)).toMatchFileSnapshot(path);
});
