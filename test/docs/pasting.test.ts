import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { codeBlocks } from "../readme/code-block.ts";
import { pastes } from "../runbooks/pastes.ts";

const docs = join(import.meta.dirname, "../../docs");
const runbooks = readdirSync(join(docs, "runbooks")).map((page) => `runbooks/${page}`);
/** The pages whose commands are pasted into production machines. */
const pages = [
  "backup.md",
  "kubernetes.md",
  "operations.md",
  "production.md",
  "security.md",
  "troubleshooting.md",
  "zones.md",
  "../deploy/README.md",
  "../deploy/helm/quorate/README.md",
  ...runbooks,
];

const blocks = pages.flatMap((page) =>
  codeBlocks(readFileSync(join(docs, page), "utf8"))
    .filter(({ language }) => language === "sh" || language === "text")
    .map(({ code }) => ({ page, code })),
);

/** Matches commands that delete data or stop a service. */
const takesAway =
  /\b(?:rm|mv|recover|member remove|del|systemctl (?:stop|kill|restart)|docker compose (?:down|rm)|kubectl (?:delete|scale|patch))\b/;
/** Matches commands that prompt for confirmation by default. */
const asks = /\bquorate (?:member remove|recover|del .*(?:-r\b|--recursive))\b/;

it("a failed destructive command stops the rest of a pasted block", () => {
  const loose = blocks.flatMap(({ page, code }) =>
    pastes(code).flatMap(({ commands }) =>
      commands.slice(0, -1).flatMap((command) => (takesAway.test(command) ? [`${page}: ${command}`] : [])),
    ),
  );
  expect(blocks.length).toBeGreaterThan(50);
  expect(loose).toEqual([]);
});

it("no pasted command prompts, since the prompt would consume the next line", () => {
  const asking = blocks.flatMap(({ page, code }) =>
    code.split(/\n|&&/).flatMap((line) => {
      return asks.test(line) && !/--(?:yes|dry-run)\b/.test(line) ? [`${page}: ${line}`] : [];
    }),
  );
  expect(asking).toEqual([]);
});
