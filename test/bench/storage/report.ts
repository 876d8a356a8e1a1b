import { markdownTable } from "../../docs/markdown-table.ts";
import { measuredOn } from "../comparison/document.ts";
import type { Results } from "../comparison/results.ts";
import { storageTargets } from "../comparison/targets.ts";
import { verdict } from "../comparison/verdicts.ts";
import { inDigits } from "../statistics.ts";
import type { Table } from "../table.ts";
import { type Figure, type Figures, figures, type StorageCase } from "./figures.ts";

/** A run of the storage benchmark, as written with `--output`. */
export interface StorageResults extends Pick<Results, "date" | "machine"> {
  readonly megabytes: number;
  readonly batch?: number;
  readonly cases: readonly StorageCase[];
  /** Quorate's results, followed by etcd's if it was measured. */
  readonly systems: readonly { readonly title: string; readonly figures: Figures }[];
  /** What could not be measured, and why. */
  readonly notes: readonly string[];
}

/**
 * Builds a table with one row per measurement of the selected cases. If etcd was measured, adds the ratio,
 * target and verdict.
 */
export function storageTable({ cases, systems }: StorageResults): Table {
  const isCompared = systems.length > 1;
  const names = (Object.keys(figures) as Figure[]).filter((name) => cases.includes(figures[name][0]));
  return [
    ["", ...systems.map(({ title }) => title), ...(isCompared ? ["× etcd", "Target", "Verdict"] : [])],
    ...names.map((name) => {
      const values = systems.map((system) => system.figures[name]);
      return [figures[name][1], ...values.map(shown), ...(isCompared ? compared(name, values) : [])];
    }),
  ];
}

function compared(name: Figure, [own, other]: readonly (number | undefined)[]): string[] {
  const ratio = own === undefined || other === undefined ? undefined : own / other;
  const limit = storageTargets[name];
  if (limit === undefined) return [shown(ratio), "", ""];
  const outcome = ratio === undefined ? "not measured" : verdict({ bound: "at most", limit }, ratio);
  return [shown(ratio), `at most ${limit}`, outcome];
}

function shown(value: number | undefined): string {
  return value === undefined ? "–" : inDigits(value);
}

/** Returns the heading and body of the run's section in test/bench/RESULTS.md. */
export function storageSection(results: StorageResults): readonly [heading: string, text: string] {
  const isCompared = results.systems.length > 1;
  const batch = (results.batch ?? 1) > 1 ? ` --batch ${results.batch}` : "";
  const command = `npm run bench -- storage${isCompared ? " --peers etcd" : ""} --megabytes ${results.megabytes}${batch}`;
  const text = [
    `${measuredOn(results)}, by\n\`${command}\` ([method](README.md#storage-benchmark)). Lower is better.`,
    // Omit the target and verdict columns.
    markdownTable(storageTable(results).map((row) => row.slice(0, 4))),
    ...results.notes,
  ];
  return [
    isCompared ? "## Slow disks and a large store" : "## A large store, Quorate alone",
    text.join("\n\n"),
  ];
}
