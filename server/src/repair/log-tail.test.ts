import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { entry, TemporaryFolder } from "../storage/log/log.test-support.ts";
import { entriesAfter } from "./log-tail.ts";

it("the log tail has the final entries after the state, and none that a snapshot replaced", async () => {
  await using folder = new TemporaryFolder();
  const path = join(folder.path, "log");
  const indexesAfter = (index: number, term: number): string[] =>
    entriesAfter(path, { index, term }).map((each) => `${each.index} of ${each.term}`);
  const log = folder.open("log", 16_384);
  log.write(
    { term: 1, vote: 1 },
    [1, 2, 3, 4, 5, 6].map((index) => entry(index, 1)),
  );
  expect(indexesAfter(0, 0)).toHaveLength(6);
  // A new leader overwrites the tail of the log.
  log.write({ term: 2, vote: 1 }, [entry(5, 2)]);
  expect(indexesAfter(3, 1)).toEqual(["4 of 1", "5 of 2"]);
  // The state comes from a snapshot with a different term at that index, and the process was killed before
  // the log was reset.
  expect(indexesAfter(4, 2)).toEqual([]);
  expect(indexesAfter(9, 2)).toEqual([]);

  // The log was reset, and the process was killed before the old segment was removed.
  const first = join(path, "000000000001.log");
  copyFileSync(first, join(folder.path, "kept"));
  log.reset({ index: 4, term: 2 });
  copyFileSync(join(folder.path, "kept"), first);
  expect(indexesAfter(4, 2)).toEqual([]);
});
