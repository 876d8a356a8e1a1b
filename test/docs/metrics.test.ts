import { it } from "vitest";
import { metricDefinitions } from "../../server/src/observability/metrics.ts";
import { markdownTable } from "./markdown-table.ts";
import { expectReferencePage } from "./reference-page.ts";

it("the documented metrics match the server's definitions", async () => {
  const rows = Object.entries(metricDefinitions).map(([name, { type, help }]) => [
    `\`quorate_${name}\``,
    type,
    help,
  ]);
  const table = markdownTable([["Metric", "Type", "Meaning"], ...rows]);
  await expectReferencePage("metrics.md", [
    "# Metrics",
    "`GET /metrics` on a node's HTTP port serves these, and the standard metrics of a process (`process_…`, `nodejs_…`). [Monitoring](../monitoring.md#scraping) shows how to scrape them.",
    table,
  ]);
});
