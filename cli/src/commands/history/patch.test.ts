import { applyPatch } from "diff";
import { describe, expect, it } from "vitest";
import { patchBetween } from "./patch.ts";

const names = ["a", "b"] as const;
const lines = (count: number, text: string): string =>
  Array.from({ length: count }, (_, at) => `${at % 100 === 0 ? "" : text}${at}\n`).join("");

describe("the difference of two texts", () => {
  it("a diff shows the changed lines with context", () => {
    const patch = patchBetween(names, lines(50, ""), lines(50, "").replace("20\n", "twenty\n"));
    expect(patch.split("\n").slice(0, 3)).toEqual(["--- a", "+++ b", "@@ -18,7 +18,7 @@"]);
    expect(patch).toContain("-20\n+twenty\n");
  });

  it.each([1, 3_000])("prints names that are not ASCII as they are, in a diff of %i lines", (count) => {
    const patch = patchBetween(["/größe", "/設定"], lines(count, "old "), `${lines(count, "new ")}end\n`);
    expect(patch).toMatch(/^--- \/größe\n\+\+\+ \/設定\n@@ /);
  });

  it("skips the minimal diff when nearly all of a large text has changed", () => {
    const [old, now] = [lines(3_000, "old "), `${lines(2_500, "new ")}no newline`];
    const patch = patchBetween(names, old, now);
    expect(patch).toMatch(/^--- a\n\+\+\+ b\n@@ -1,3000 \+1,2501 @@\n-0\n/);
    expect(applyPatch(old, patch)).toBe(now);
    const created = patchBetween(names, "", now);
    expect(created).toMatch(/^--- a\n\+\+\+ b\n@@ -0,0 \+1,2501 @@\n\+0\n/);
    expect(applyPatch("", created)).toBe(now);
  });
});
