import { it } from "vitest";
import { type Option, optionName } from "../../server/src/options/option.ts";
import { optionDefinitions } from "../../server/src/options/server-options.ts";
import { markdownTable } from "./markdown-table.ts";
import { expectReferencePage } from "./reference-page.ts";

function row([property, option]: [string, Option<unknown>]): string[] {
  const { help, advice, allowed = "" } = option;
  const byDefault =
    typeof option.default === "object" ? option.default.description : (option.default ?? "must be given");
  // The links of an option's advice start at `docs`.
  const text = advice === undefined ? help : `${help}. ${advice.replaceAll("](", "](../")}`;
  const shown = /^[^ ]+$/.test(byDefault) ? `\`${byDefault}\`` : byDefault;
  return [
    `\`--${optionName(property)}\``,
    shown,
    allowed,
    text.replace(/(`[^`]*`)|--[a-z-]+/g, (found, code) => code ?? `\`${found}\``),
  ];
}

it("the documented options match the server's definitions", async () => {
  const head = ["Flag", "Default", "Allowed", "Meaning"];
  const table = markdownTable([head, ...Object.entries(optionDefinitions).map(row)]);
  await expectReferencePage("options.md", [
    "# Server options",
    "The options of `quorate server`. [Configuration](../configuration.md) shows how to set them.",
    table,
  ]);
});
