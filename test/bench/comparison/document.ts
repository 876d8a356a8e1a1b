import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "../../cli/cli-run.js";
import { markdownTable } from "../../docs/markdown-table.js";
import { trials } from "../trials/trials.js";
import { plot } from "./plot.js";
import { failures, figures, throughput, trial } from "./report.js";
import type { Results } from "./results.js";

const DOCUMENT = join(root, "docs/performance.md");
const LOADS = "## Side by side";
const ETCD_API = "## By etcd's API";
const DETAILS = join(root, "docs/benchmark-results.md");
const LATENCY = "## Latency, CPU time and memory";
const ETCD_LATENCY = "## Latency through the etcd API";
const TRIALS = "## Faults, many clients, many keys";
const PLOT = join(root, "docs/performance.svg");

/**
 * Regenerates the sections that were measured from a file written with `--output`: throughput and its plot
 * in docs/performance.md, latency and trials in docs/benchmark-results.md.
 */
export function documentResults([file, ...others]: string[]): void {
  if (file === undefined || file.startsWith("-") || others.length > 0) {
    process.stdout.write(
      "npm run bench -- document FILE.json: regenerates the tables in docs/ from an --output file\n",
    );
    return;
  }
  const results = JSON.parse(readFileSync(file, "utf8")) as Results;
  let document = readFileSync(DOCUMENT, "utf8");
  let details = readFileSync(DETAILS, "utf8");
  const isByEtcd = (row: Results["rows"][number]): boolean => row.case.startsWith("etcd-");
  const own = { ...results, rows: results.rows.filter((row) => !isByEtcd(row)) };
  const byEtcd = { ...results, rows: results.rows.filter(isByEtcd) };
  if (own.rows.length > 0) {
    document = withSection(document, LOADS, aboutLoads(own));
    details = withSection(details, LATENCY, aboutLatency(own));
    writeFileSync(PLOT, plot(own));
  }
  if (byEtcd.rows.length > 0) {
    document = withSection(document, ETCD_API, aboutEtcdApi(byEtcd));
    details = withSection(details, ETCD_LATENCY, aboutLatency(byEtcd));
  }
  if (results.trials.length > 0) details = withSection(details, TRIALS, aboutTrials(results));
  writeFileSync(DOCUMENT, document);
  writeFileSync(DETAILS, details);
}

/** How systems did under load, in Markdown. */
function aboutLoads(results: Results): string {
  const { rounds, measuredMs, systems } = results;
  return [
    `${measuredOn(results)}: ${rounds} rounds of ${measuredMs / 1_000} s.`,
    "### Throughput",
    "Operations per second, and the ratio of Quorate's throughput to each other system's: the median, followed by each round.",
    markdownTable(throughput(results)),
    `![Throughput against latency of ${systems.map(({ title }) => title).join(", ")}](performance.svg)`,
    ...notMeasured({ ...results, trials: [] }),
  ].join("\n\n");
}

/** How systems did for the same clients of etcd, in Markdown. */
function aboutEtcdApi(results: Results): string {
  return [
    `${measuredOn(results)}: ${results.rounds} rounds of ${results.measuredMs / 1_000} s.`,
    markdownTable(throughput(results)),
    ...notMeasured({ ...results, trials: [] }),
  ].join("\n\n");
}

/** The latency, CPU time and memory of each system, in Markdown. */
function aboutLatency(results: Results): string {
  return [
    `${measuredOn(results)}: ${results.rounds} rounds of ${results.measuredMs / 1_000} s.`,
    markdownTable(figures(results)),
  ].join("\n\n");
}

/** What became of faults, many clients and many keys, in Markdown. */
function aboutTrials(results: Results): string {
  return [
    `${measuredOn(results)}.`,
    ...results.trials.flatMap((row) => [
      `### ${capitalized(trials[row.trial].title)}`,
      markdownTable(trial(results, row)),
    ]),
    ...notMeasured({ ...results, rows: [] }),
  ].join("\n\n");
}

/** The date and the machine of a run, as the start of a sentence. */
export function measuredOn({ date, machine }: Pick<Results, "date" | "machine">): string {
  return `Measured on ${date.slice(0, 10)}, on ${machine.processors} processors (${machine.model}), with Node ${machine.node}`;
}

function notMeasured(results: Results): string[] {
  const failed = failures(results);
  return failed.length > 1 ? ["### Not measured, or not in every round", markdownTable(failed)] : [];
}

function capitalized(text: string): string {
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}`;
}

/**
 * The document with `text` in place of everything below a second-level heading.
 * @throws Error when there is no such heading.
 */
export function withSection(document: string, heading: string, text: string): string {
  const begin = document.indexOf(`\n${heading}\n`);
  if (begin < 0) throw new Error(`there is no "${heading}"`);
  const from = begin + heading.length + 2;
  const end = document.indexOf("\n## ", from);
  return `${document.slice(0, from)}\n${text}\n${end < 0 ? "" : document.slice(end)}`;
}
