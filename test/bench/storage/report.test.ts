import { expect, it } from "vitest";
import { type StorageResults, storageSection, storageTable } from "./report.ts";

const results: StorageResults = {
  date: "2026-01-01T00:00:00Z",
  machine: { processors: 2, model: "x", node: "v20" },
  megabytes: 1_000,
  cases: ["slow-disk"],
  systems: [
    { title: "Quorate", figures: { slowPutMs: 100, slowGetMs: 40, peakMiB: 1 } },
    { title: "etcd", figures: { slowPutMs: 200, slowGetMs: 100, slowKeepAliveMs: 2 } },
  ],
  notes: ["Not measured: no compiler"],
};

it("the storage report evaluates each selected measurement by its ratio to etcd's", () => {
  expect(storageTable(results).map((row) => row.slice(3))).toEqual([
    ["× etcd", "Target", "Verdict"],
    ["0.500", "at most 0.8", "met"],
    ["0.400", "at most 0.2", "missed by 100 %"],
    ["–", "at most 1", "not measured"],
  ]);
});

it("the storage report includes failure notes, and uses a separate section for a run without etcd", () => {
  const [heading, text] = storageSection({ ...results, systems: results.systems.slice(0, 1) });
  expect(heading).not.toBe(storageSection(results)[0]);
  expect(text).toContain("no compiler");
  expect(text).not.toContain("Verdict");
});
