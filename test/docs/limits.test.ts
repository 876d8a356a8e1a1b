import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { expect, it } from "vitest";
import { limitTables } from "./limit-tables.ts";
import { markdownTable, withTable } from "./markdown-table.ts";
import { expectReferencePage } from "./reference-page.ts";

const head = ["Limit", "Value", "When exceeded"];

/** The beginnings of the rows that applications meet. */
const usual = [
  "Path",
  "Value",
  "Keys, range ends and values",
  "Operations in a transaction",
  "Keys deleted at once",
  "TTL of a lease",
  "TTL of a put",
  "Leases and sessions together",
  "History for reads",
  "Store:",
  "Cache",
  "Configuration",
  "Messages in a queue",
  "Keys in `lockAll`",
  "Members",
];

it("the reference has the limits that the code enforces", async () => {
  await expectReferencePage("limits.md", [
    "# All limits",
    "[Limits](../limits.md) has those that applications meet. The reasons for the values are in `server/src/options/server-options.ts`, the `bounds.ts` files of the server and the SDK, and `server/src/state-machine/limits.ts`. [The operations layer](../../server/src/operations/README.md#3-memory-for-responses) explains the budgets for responses.",
    ...Object.entries(limitTables).flatMap(([heading, rows]) => [
      `## ${heading}`,
      markdownTable([head, ...rows]),
    ]),
  ]);
});

it("the manual's page has the limits that applications meet", async () => {
  const path = fileURLToPath(new URL("../../docs/limits.md", import.meta.url));
  const all = Object.values(limitTables).flat();
  const rows = usual.map(
    (start) => all.find(([limit]) => limit.startsWith(start)) ?? expect.unreachable(`no limit "${start}"`),
  );
  const page = withTable(readFileSync(path, "utf8"), "# Limits", markdownTable([head, ...rows]));
  await expect(page).toMatchFileSnapshot(path);
});
