import { readFileSync } from "node:fs";
import { posix } from "node:path";
import { packageFile } from "#common/package-files";
import { defineCommand } from "../../command.ts";
import { tableLines } from "../../output/table.ts";

/** The runbook pages, in the order of `docs/troubleshooting.md`. */
export const runbookPages = [
  "quorum-lost",
  "deleted-keys",
  "restore-backup",
  "damaged-data-directory",
  "full-disk",
  "full-store",
  "slow-disk",
  "growing-memory",
  "expired-certificate",
  "replace-ca",
  "clock-jump",
  "hanging-node",
  "stuck-lock",
  "lost-administrator",
  "lost-admin-folder",
] as const;

/** `quorate runbook PAGE`: shows a troubleshooting guide offline. */
export const runbook = defineCommand({
  name: "runbook",
  summary: "Print the step-by-step procedure for an incident",
  details:
    "The procedures are for a cluster from `quorate init` under systemd. `quorate doctor` says which one to use.",
  local: "prints",
  paged: true,
  positionals: { page: { describe: "Its name; without it, lists them", choices: runbookPages } },
  examples: [
    ["quorate runbook quorum-lost", "Show what to do when two of three machines are permanently lost"],
  ],
  async run({ page }, { output }) {
    if (page === undefined) {
      const pages = runbookPages.map((name) => ({ name, title: titleOf(pageText(name)) }));
      output.document(
        { pages },
        () => {
          const headings = ["PAGE", "ABOUT"].map((heading) => ({ heading, align: "left" }) as const);
          const rows = pages.map(({ name, title }) => [name, title]);
          return `${tableLines(headings, rows).join("\n")}\n`;
        },
        pages,
      );
      return;
    }
    const text = withPreparation(pageText(page));
    output.document({ name: page, title: titleOf(text), text }, () => text);
  },
});

/** Inserts the section that all runbooks share before a page's first section. */
function withPreparation(page: string): string {
  const shared = pageText("README");
  return page.replace(/^(?=## )/m, () => `${shared.slice(shared.indexOf("## "))}\n`);
}

function pageText(name: string): string {
  return (
    readFileSync(packageFile(`docs/runbooks/${name}.md`), "utf8")
      // Rewrite Markdown links, which cannot be followed in a terminal.
      .replace(/\[([^\]]+)\]\(([a-z-]+)\.md[^)]*\)/g, "$1 (`quorate runbook $2`)")
      .replace(
        /\[([^\]]+)\]\((\.\.\/[^)#]+)[^)]*\)/g,
        (_, words: string, path: string) => `${words} (${posix.join("docs/runbooks", path)})`,
      )
      .replace(/\[([^\]]+)\]\((?:#[^)]*|README\.md)\)/g, "$1")
  );
}

function titleOf(text: string): string {
  return text.slice(2, text.indexOf("\n"));
}
