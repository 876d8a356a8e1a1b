import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { cli, root } from "../cli/cli-run.ts";

const pages = readdirSync(join(root, "docs/runbooks")).filter((page) => page !== "README.md");

it("`quorate runbook` prints every page without dangling links", async () => {
  const { stdout } = await cli(["runbook", "--output", "json"]);
  const listed = (JSON.parse(stdout) as { pages: { name: string }[] }).pages.map(({ name }) => `${name}.md`);
  expect(listed.sort()).toEqual(pages);
  for (const page of pages) {
    const printed = await cli(["runbook", page.replace(/\.md$/, "")]);
    expect([printed.code, printed.stdout]).toEqual([0, expect.stringMatching(/^# .*\n/)]);
    expect(printed.stdout).not.toContain("](");
    expect(printed.stdout).toContain("export QUORATE_CONTEXTS=");
    const named = [...printed.stdout.matchAll(/\(([\w./-]+\.md)\)/g)].map(([, path = ""]) => path);
    expect(named.filter((path) => !existsSync(join(root, path)))).toEqual([]);
  }
});

it("every runbook has a test, and is linked from docs/troubleshooting.md", () => {
  const troubleshooting = readFileSync(join(root, "docs/troubleshooting.md"), "utf8");
  expect(pages.length).toBeGreaterThan(5);
  expect(pages.filter((page) => !troubleshooting.includes(`(runbooks/${page})`))).toEqual([]);
  const rehearsal = (page: string): string =>
    join(root, "test/runbooks", page.replace(/\.md$/, ".nightly.test.ts"));
  expect(pages.filter((page) => !existsSync(rehearsal(page)))).toEqual([]);
});
