import { expect, it } from "vitest";
import { ConfigPaths } from "./configurations.ts";

const paths = new ConfigPaths("/c");

/** Published at revisions 9, 15 and 30, with a direct write at 20. */
function revisionsAt(modRevisions: readonly number[]): (number | undefined)[] {
  const versions = [paths.successor(0), paths.successor(9), paths.version(20), paths.successor(20)];
  const entries = versions.map((path, at) => ({ path, modRevision: modRevisions[at] ?? 0 }));
  const revisions = paths.versionRevisions([...entries, { path: "/c/document", modRevision: 1 }].reverse());
  expect(revisions.size).toBe(versions.length);
  return entries.map((entry) => revisions.get(entry));
}

it("takes a configuration version's revision from its mod revision if published, or from its key if saved later", () => {
  expect(revisionsAt([9, 15, 30, 30])).toEqual([9, 15, 20, 30]);
});

it("keeps versions distinct and in order after a restore has written them again", () => {
  expect(revisionsAt([500, 500, 500, 500])).toEqual([9, 10, 20, 500]);
  expect(revisionsAt([500, 502, 500, 501])).toEqual([9, 10, 20, 501]);
});
