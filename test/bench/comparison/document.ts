import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "../../cli/cli-run.ts";
import { markdownTable } from "../../docs/markdown-table.ts";
import { trials } from "../trials/trials.ts";
import { plot } from "./plot.ts";
import { figures, memory, throughput, trial } from "./report.ts";
import type { Results, Row, TrialRow } from "./results.ts";

const DOCUMENT = join(root, "docs/performance.md");
const LOADS = "## Side by side";
const SECURED = "## With TLS and authentication";
const DETAILS = join(root, "test/bench/RESULTS.md");
const LATENCY = "## Latency, CPU time and memory";
const TIMEOUT_NOTE = "Waits of 5 s and 10 s are the trial's request timeout, after which the client retries.";
const PLOT = join(root, "docs/performance.svg");

/**
 * Updates the docs from a results file written with `--output`: throughput and its plot in
 * docs/performance.md, and the rest in test/bench/RESULTS.md. The tables of other trials stay.
 */
export function documentResults([file, ...others]: string[]): void {
  if (file === undefined || file.startsWith("-") || others.length > 0) {
    process.stdout.write(
      "npm run bench -- document FILE.json: regenerates the tables in docs/ from an --output file\n",
    );
    return;
  }
  const results = withoutBaselines(JSON.parse(readFileSync(file, "utf8")));
  let document = readFileSync(DOCUMENT, "utf8");
  let details = readFileSync(DETAILS, "utf8");
  if (results.rows.length > 0) {
    document = withSection(
      document,
      LOADS,
      `${aboutLoads(results)}\n\n![Throughput against latency](performance.svg)`,
    );
    details = withSection(details, LATENCY, aboutLatency(results));
    writeFileSync(PLOT, plot(results));
  }
  if (results.secured?.length) details = withSection(details, SECURED, aboutSecured(results));
  for (const row of results.trials) {
    const heading = `### ${capitalized(trials[row.trial].title)}`;
    if (details.includes(`\n${heading}\n`)) details = withSection(details, heading, aboutTrial(results, row));
    else process.stderr.write(`skipped ${row.trial}: add the heading "${heading}" to ${DETAILS}\n`);
  }
  writeFileSync(DOCUMENT, document);
  writeFileSync(DETAILS, details);
}

/** Removes the baseline builds from the results, because the docs describe only the current version. */
function withoutBaselines(results: Results): Results {
  const systems = results.systems.filter(({ name }, index) => index === 0 || name !== "quorate");
  const trimmed = (row: Row): Row => ({ ...row, outcomes: row.outcomes.slice(0, systems.length) });
  return {
    ...results,
    systems,
    rows: results.rows.map(trimmed),
    secured: results.secured?.map(trimmed) ?? [],
    trials: results.trials.map((row) => ({ ...row, outcomes: row.outcomes.slice(0, systems.length) })),
  };
}

/** Formats each system's throughput as Markdown. */
function aboutLoads(results: Results): string {
  return [
    `${measuredOn(results)}: ${results.rounds} rounds of ${results.measuredMs / 1_000} s.`,
    markdownTable(throughput(results)),
  ].join("\n\n");
}

/** Formats the throughput of the secured systems as Markdown. ZooKeeper is not among them. */
function aboutSecured(results: Results): string {
  const etcd = results.systems.findIndex(({ name }) => name === "etcd");
  const compared = <Item>(items: readonly Item[]): Item[] => items.filter((_, i) => i === 0 || i === etcd);
  const rows = (results.secured ?? []).map((row) => ({ ...row, outcomes: compared(row.outcomes) }));
  const table = throughput({ ...results, systems: compared(results.systems), rows });
  return `${measuredOn(results)}, with \`--secure\`.\n\n${markdownTable(table)}`;
}

/** Formats each system's latency, CPU time and memory usage as Markdown. */
function aboutLatency(results: Results): string {
  return [
    `${measuredOn(results)}: ${results.rounds} rounds of ${results.measuredMs / 1_000} s.`,
    markdownTable(figures(results)),
    markdownTable(memory(results)),
  ].join("\n\n");
}

/** Formats the results of one trial as Markdown. */
function aboutTrial(results: Results, row: TrialRow): string {
  return [
    `${measuredOn(results)}.`,
    markdownTable(trial(results, row)),
    ...(row.trial === "client-wait" ? [TIMEOUT_NOTE] : []),
  ].join("\n\n");
}

/** Returns the opening phrase that states which version was measured, when and on which machine. */
export function measuredOn({ date, machine }: Pick<Results, "date" | "machine">): string {
  const { version } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
  return `Version ${version}, measured on ${date.slice(0, 10)}, on ${machine.processors} processors (${machine.model}), with Node ${machine.node}`;
}

function capitalized(text: string): string {
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}`;
}

/**
 * Replaces the body of the section under a heading with `text`, including its subsections.
 * @throws Error if the heading does not exist.
 */
export function withSection(document: string, heading: string, text: string): string {
  const begin = document.indexOf(`\n${heading}\n`);
  if (begin < 0) throw new Error(`there is no "${heading}"`);
  const from = begin + heading.length + 2;
  const level = heading.indexOf(" ");
  const length = document.slice(from).search(new RegExp(`\n#{1,${level}} `));
  return `${document.slice(0, from)}\n${text}\n${length < 0 ? "" : document.slice(from + length)}`;
}
