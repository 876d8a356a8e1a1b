import { expect, it } from "vitest";
import { bounds } from "../../bounds.ts";
import { del, put, TestMachine } from "../../state-machine/machine.test-support.ts";
import { operationBounds } from "../bounds.ts";
import { historyPage } from "./history-page.ts";

function pages(t: TestMachine, limit: number): number[][] {
  const found: number[][] = [];
  for (let from = 0; ;) {
    const page = historyPage(t.machine, { key: "/a", from, to: 0 }, limit);
    if (page.kind === "error") throw new Error(page.message);
    const revisions = page.changes.map(({ revision }) => revision);
    found.push(revisions);
    if (!page.more) return found;
    from = (revisions.at(-1) ?? 0) + 1;
  }
}

it("the pages of a key's history contain each version exactly once", () => {
  const t = new TestMachine();
  for (let n = 0; n < 7; n += 1) t.run(n === 3 ? del("/a") : put("/a", String(n)));
  expect(pages(t, 3)).toEqual([[1, 2, 3], [4, 5, 6], [7]]);
  expect(pages(t, 0)).toEqual([[1, 2, 3, 4, 5, 6, 7]]);
  const page = historyPage(t.machine, { key: "/a", from: 4, to: 4 }, 0);
  expect(page).toMatchObject({ changes: [{ key: "/a", revision: 4, entry: undefined }] });
});

it("a history page respects the byte limit, but has at least one version", () => {
  const t = new TestMachine();
  for (let n = 0; n < 6; n += 1) t.run(put("/a", "x".repeat(bounds.responseBytesMax / 4)));
  expect(pages(t, 0)).toEqual([
    [1, 2, 3],
    [4, 5, 6],
  ]);
});

it("a history page respects the limit on versions", () => {
  const t = new TestMachine();
  for (let n = 0; n < operationBounds.historyVersionsMax + 1; n += 1) t.run(put("/a", ""));
  expect(pages(t, 1_000_000).map(({ length }) => length)).toEqual([operationBounds.historyVersionsMax, 1]);
});
