import type { Outcome } from "../comparison/outcome.ts";
import { ratiosOf } from "../comparison/ratios.ts";
import { verdict } from "../comparison/verdicts.ts";
import { inDigits, median } from "../statistics.ts";
import type { Installed } from "../systems/system.ts";
import type { Table } from "../table.ts";
import { features, loadOf, type Row } from "./rows.ts";

/** Ten times the data may cost twelve times as much. */
const GROWTH_MARGIN = 1.2;

export interface Result extends Row {
  /** Milliseconds per operation in each round, for each system. */
  readonly outcomes: readonly Outcome<number>[];
}

type Systems = readonly Pick<Installed, "name" | "title">[];

/** Tabulates the results. The first system is this checkout, and a ratio above 1 says that it is faster. */
export function featureTable(systems: Systems, results: readonly Result[]): Table {
  const others = systems.slice(1);
  const growths = results.map((result) => growth(result, results));
  const hasGrowth = growths.some((cell) => cell !== "");
  return [
    [
      ...["operation", "load", "unit"],
      ...systems.map(({ title }) => title),
      ...others.map(({ title }) => `× ${title}`),
      "aim",
      ...(hasGrowth ? ["cost of more data"] : []),
    ],
    ...results.map((result, at) => {
      const { title, unit } = features[result.name];
      return [
        ...[title, loadOf(result), unit],
        ...result.outcomes.map(msOf).map((ms) => shown(unit === "ms" ? ms : 1_000 / ms)),
        ...others.map((_, i) => shown(speedUp(result, i + 1))),
        aim(result, systems),
        ...(hasGrowth ? [growths[at] ?? ""] : []),
      ];
    }),
  ];
}

/** The median of the rounds; NaN if there are none. */
function msOf(outcome: Outcome<number> | undefined): number {
  return outcome === undefined || "unmeasured" in outcome ? Number.NaN : median(outcome.runs);
}

/** How many times as fast as another system this checkout is: the median of the ratios of each round. */
function speedUp({ outcomes }: Result, system: number): number {
  return median(ratiosOf(outcomes[system], outcomes[0], (ms) => ms));
}

function shown(figure: number): string {
  return Number.isNaN(figure) ? "–" : inDigits(figure);
}

/** The aims are for the features' own sizes. */
function aim(result: Result, systems: Systems): string {
  const { aim } = features[result.name];
  const limit = aim?.[result.size];
  if (aim === undefined || limit === undefined || result.scale !== 1) return "";
  const other = systems.findIndex(({ name }, i) => i > 0 && (name === "etcd") === (aim.beside === "etcd"));
  const measured = speedUp(result, other);
  if (Number.isNaN(measured)) return "";
  return `${limit} × ${aim.beside}: ${verdict({ bound: "at least", limit }, measured)}`;
}

/** Compares this checkout's cost with that of the same row at the first scale. */
function growth(result: Result, results: readonly Result[]): string {
  const first = results.find(({ name, size }) => name === result.name && size === result.size) ?? result;
  const measured = msOf(result.outcomes[0]) / msOf(first.outcomes[0]);
  if (result.data <= first.data || Number.isNaN(measured)) return "";
  const limit = (GROWTH_MARGIN * result.data) / first.data;
  return `${inDigits(measured)} ×, at most ${inDigits(limit)}: ${verdict({ bound: "at most", limit }, measured)}`;
}
