import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { root } from "../../simulator/build/bundle.ts";
import { applyEdits } from "../../simulator/mutations/edits.ts";
import { plantedBugs } from "./bugs.ts";

const read = (file: string): string => readFileSync(join(root, file), "utf8");

it("every workload in the manual has a planted bug", () => {
  const covered = new Set(plantedBugs.flatMap(({ workloads }) => workloads));
  const [table = ""] = /^\| Workload \|.*?\n\n/ms.exec(read("docs/reference/fault-tester.md")) ?? [];
  expect(covered).toEqual(new Set(table.match(/(?<=^\| `)[\w-]+/gm)));
});

it.each(plantedBugs)("the bug $name applies to the source, and the README lists it", (bug) => {
  for (const { file } of bug.edits) expect(applyEdits(bug, file, read(file))).not.toBe(read(file));
  expect(read("test/jepsen/planted/README.md")).toContain(`\`${bug.name}\``);
});
