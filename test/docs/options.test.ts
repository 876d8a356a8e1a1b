import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { expect, it } from "vitest";
import { type Option, optionName } from "../../server/src/options/option.js";
import { optionDefinitions } from "../../server/src/options/server-options.js";
import { markdownTable, withTable } from "./markdown-table.js";

const path = fileURLToPath(new URL("../../docs/configuration.md", import.meta.url));

function row([property, option]: [string, Option<unknown>]): string[] {
  const { help, advice, allowed = "" } = option;
  const byDefault =
    typeof option.default === "object" ? option.default.description : (option.default ?? "must be given");
  const text = advice === undefined ? help : `${help}. ${advice}`;
  const shown = /^[^ ]+$/.test(byDefault) ? `\`${byDefault}\`` : byDefault;
  return [
    `\`--${optionName(property)}\``,
    shown,
    allowed,
    text.replace(/(`[^`]*`)|--[a-z-]+/g, (found, code) => code ?? `\`${found}\``),
  ];
}

// `npx vitest run test/docs -u` regenerates the table.
it("the documented options match the server's definitions", async () => {
  const head = ["Flag", "Default", "Allowed", ""];
  const table = markdownTable([head, ...Object.entries(optionDefinitions).map(row)]);
  await expect(withTable(readFileSync(path, "utf8"), "## Options", table)).toMatchFileSnapshot(path);
});
