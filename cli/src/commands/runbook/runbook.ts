import { readFileSync } from "node:fs";
import { join } from "node:path";
import { defineCommand } from "../../command.js";
import { tableLines } from "../../output/table.js";
import { runbooksFolder } from "../../runbooks-folder.js";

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
    "The commands are for n1 at 10.0.0.1, n2 at 10.0.0.2 and n3 at 10.0.0.3, which run the systemd service `quorate`, with their folders from `quorate init` in /etc/quorate and data in /var/lib/quorate. `admin` is the machine with the directory cluster. On a node, export QUORATE_ENDPOINTS, QUORATE_TLS_CA=/etc/quorate/client-ca.pem and an administrator's QUORATE_TOKEN. Paste one `# on` section at a time, and only if the one before succeeded. `quorate doctor` says which runbook to use.",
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
    const text = pageText(page);
    output.document({ name: page, title: titleOf(text), text }, () => text);
  },
});

function pageText(name: string): string {
  return (
    readFileSync(join(runbooksFolder, `${name}.md`), "utf8")
      // Rewrite Markdown links, which cannot be followed in a terminal.
      .replace(/\[([^\]]+)\]\(([a-z-]+)\.md[^)]*\)/g, "$1 (`quorate runbook $2`)")
      .replace(/\[([^\]]+)\]\(\.\.\/([^)#]+)[^)]*\)/g, "$1 (docs/$2)")
      .replace(/\[([^\]]+)\]\(#[^)]*\)/g, "$1")
  );
}

function titleOf(text: string): string {
  return text.slice(2, text.indexOf("\n"));
}
