import { inDigits, median, percentile } from "../statistics.ts";
import { type Table, table } from "../table.ts";
import { trials } from "../trials/trials.ts";
import { cases } from "./cases.ts";
import type { Run } from "./measure.ts";
import { type Outcome, valuesOf } from "./outcome.ts";
import { ratiosOf } from "./ratios.ts";
import { peakBytesOf, type Results, type Row, type TrialRow } from "./results.ts";
import { verdicts } from "./verdicts.ts";

/** Maximum length of a failure reason in a table. The output file has the full text. */
const WHY_MAX = 160;

/** Formats the results for a terminal. */
export function report(results: Results): string {
  const parts: [string, Table][] = [];
  if (results.rows.length > 0) {
    parts.push(
      [
        `${results.rounds} rounds of ${results.measuredMs / 1_000} s, in turns; medians; 256 B values; fsync on\n` +
          "Processor time is that of an operation: of all servers together, and of the load",
        figures(results),
      ],
      [
        "Throughput, and how many times that of each other system Quorate's is, as median and quartiles",
        throughput(results),
      ],
      ["Memory", memory(results)],
    );
  }
  const secured = { ...results, rows: results.secured ?? [] };
  if (secured.rows.length > 0) {
    parts.push(
      ["With TLS and authentication: latency and processor time", figures(secured)],
      ["With TLS and authentication: throughput", throughput(secured)],
      ["With TLS and authentication: each ratio, divided by its plaintext ratio", securedShares(results)],
    );
  }
  parts.push(...results.trials.map((row): [string, Table] => [trials[row.trial].title, trial(results, row)]));
  parts.push(["Targets", verdicts(results)], ["How each is driven", clients(results)]);
  const failed = failures(results);
  if (failed.length > 1) parts.push(["Not measured, or not in every round", failed]);
  return parts.map(([title, rows]) => `${title}\n${table(rows)}\n`).join("\n");
}

/** Tabulates a trial's results: one row per system, with the median and range of each measurement. */
export function trial({ systems }: Results, { trial: name, outcomes }: TrialRow): Table {
  const heads: readonly (readonly [figure: string, head: string])[] = Object.entries(trials[name].figures);
  return [
    ["system", "times", ...heads.map(([, head]) => head)],
    ...outcomes.flatMap((outcome, i) =>
      "unmeasured" in outcome
        ? []
        : [
            [
              systems[i]?.title ?? "",
              String(Math.max(...heads.map(([figure]) => valuesOf(outcome, figure).length))),
              ...heads.map(([figure]) => spread(outcome, figure)),
            ],
          ],
    ),
  ];
}

/** Formats the median, plus the minimum and maximum if there were several runs. */
function spread(outcome: TrialRow["outcomes"][number], figure: string): string {
  const found = valuesOf(outcome, figure);
  if (found.length === 0) return "–";
  const range = found.length > 1 ? ` (${inDigits(Math.min(...found))}–${inDigits(Math.max(...found))})` : "";
  return `${inDigits(median(found))}${range}`;
}

/** Lists the failed and unsupported measurements, with reasons. */
function failures({ systems, rows, secured = [], trials: trialRows }: Results): Table {
  const titled = [
    ...rows.map((row) => ({ title: named(row).join(", "), outcomes: row.outcomes })),
    ...secured.map((row) => ({ title: `${named(row).join(", ")}, secured`, outcomes: row.outcomes })),
    ...trialRows.map((row) => ({ title: trials[row.trial].title, outcomes: row.outcomes })),
  ];
  return [
    ["case", "system", "why"],
    ...titled.flatMap(({ title, outcomes }) =>
      outcomes.flatMap((outcome, i) => {
        const why = "unmeasured" in outcome ? outcome.unmeasured : outcome.failure;
        return why === undefined
          ? []
          : [[title, systems[i]?.title ?? "", why.replace(/\s+/g, " ").slice(0, WHY_MAX)]];
      }),
    ),
  ];
}

/** Tabulates throughput: one row per case, with the ratio of Quorate to each other system. */
export function throughput({ systems, rows }: Results): Table {
  const peers = systems.slice(1);
  const head = [
    "case",
    "load",
    ...systems.map(({ title }) => `${title} /s`),
    ...peers.map(({ title }) => `× ${title}`),
  ];
  return [
    head,
    ...rows.map((row) => [
      ...named(row),
      ...row.outcomes.map((outcome) => middle(outcome, ({ perSecond }) => perSecond)),
      ...peers.map((_, i) => ratio(row, i + 1)),
    ]),
  ];
}

/** Tabulates how much of its ratio to each other system Quorate keeps when both are secured. */
export function securedShares({ systems, rows, secured = [] }: Results): Table {
  const peers = systems.slice(1);
  return [
    ["case", "load", ...peers.map(({ title }) => title)],
    ...secured.map((row, at) => [
      ...named(row),
      ...peers.map((_, i) => {
        const share = median(throughputRatios(row, i + 1)) / median(throughputRatios(rows[at], i + 1));
        return Number.isNaN(share) ? "–" : inDigits(share);
      }),
    ]),
  ];
}

/** Tabulates the peak memory of each system. */
export function memory(results: Results): Table {
  return [
    ["system", "peak memory of the three servers, MB"],
    ...results.systems.map(({ title }, i) => [title, inDigits(peakBytesOf(results, i) / 1_000_000)]),
  ];
}

/** Tabulates latency and CPU time: one row per system and case. */
export function figures({ systems, rows }: Results): Table {
  const columns: readonly (readonly [head: string, of: (run: Run) => number])[] = [
    ["p50 ms", ({ p50Ms }) => p50Ms],
    ["p99 ms", ({ p99Ms }) => p99Ms],
    ["servers µs", ({ serversMicros }) => serversMicros],
    ["load µs", ({ loadMicros }) => loadMicros],
  ];
  return [
    ["case", "load", "system", ...columns.map(([head]) => head)],
    ...rows.flatMap((row) =>
      row.outcomes.flatMap((outcome, i) =>
        "unmeasured" in outcome
          ? []
          : [
              [
                ...named(row),
                systems[i]?.title ?? "",
                ...columns.map(([, figureOf]) => middle(outcome, figureOf)),
              ],
            ],
      ),
    ),
  ];
}

/** Tabulates the client used for each system and case. A dash marks a case that was not run. */
function clients({ systems, rows, trials: trialRows }: Results): Table {
  const clientsOf = (outcomes: readonly Outcome<unknown>[]): string[] =>
    systems.map((_, i) => {
      const outcome = outcomes[i];
      return outcome === undefined || "unmeasured" in outcome ? "–" : outcome.client;
    });
  return [
    ["case", ...systems.map(({ title }) => title)],
    ...rows
      .filter((row, i) => row.case !== rows[i - 1]?.case)
      .map((row) => [cases[row.case].title, ...clientsOf(row.outcomes)]),
    ...trialRows.map((row) => [trials[row.trial].title, ...clientsOf(row.outcomes)]),
  ];
}

function named({ case: name, size }: Row): [title: string, load: string] {
  return [cases[name].title, `${size.toLocaleString("en")} ${cases[name].unit}`];
}

/** Formats the median of all runs, or a dash if there were none. */
function middle(outcome: Outcome<Run>, figureOf: (run: Run) => number): string {
  return "unmeasured" in outcome ? "–" : inDigits(median(outcome.runs.map(figureOf)));
}

/**
 * Formats the ratio of Quorate's throughput to another system's, as the median and quartiles over all rounds.
 */
function ratio(row: Row, system: number): string {
  const ratios = throughputRatios(row, system).sort((a, b) => a - b);
  const at = (fraction: number): string => inDigits(percentile(ratios, fraction));
  return ratios.length === 0 ? "–" : `${at(0.5)} (${at(0.25)}–${at(0.75)})`;
}

/** Returns the ratio of Quorate's throughput to another system's in each round. */
function throughputRatios(row: Row | undefined, system: number): number[] {
  return ratiosOf(row?.outcomes[0], row?.outcomes[system], ({ perSecond }) => perSecond);
}
