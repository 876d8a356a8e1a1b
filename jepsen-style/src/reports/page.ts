import { readFileSync } from "node:fs";
import { packageFile } from "#common/package-files";
import { type CheckReport, count } from "../checks/report.ts";
import type { DialectName } from "../history/dialect.ts";
import type { HistoryText } from "../history/event-reader.ts";
import type { Origin } from "../history/origin.ts";
import { drawCharts, tabulate } from "./charts.ts";
import { drawCounterexample } from "./counterexample-drawing.ts";
import { drawAnomaly } from "./cycle-drawing.ts";
import { html, type Markup } from "./markup.ts";
import { type RunRecord, recordOfTexts } from "./run-record.ts";
import { timelineOf } from "./timeline-data.ts";

/** The contents of a report. */
export interface Report {
  /** The name of the run or of the file. */
  readonly title: string;
  /** The verdict; for a run it depends on more than the check of its history. */
  readonly verdict: "ok" | "illegal" | "unknown";
  /** Human-readable reasons for the verdict. */
  readonly reasons: readonly string[];
  /** Additional details to display, by label. */
  readonly facts: Readonly<Record<string, string>>;
  readonly check: CheckReport;
  readonly record: RunRecord;
}

const VERDICTS: Readonly<Record<Report["verdict"], string>> = {
  ok: "ok: a valid order of operations explains everything that clients saw",
  illegal: "illegal: no valid order of operations explains what clients saw",
  unknown: "unknown: the result is inconclusive",
};

function asset(name: string): Markup {
  return { html: readFileSync(packageFile(`jepsen-style/assets/${name}`), "utf8") };
}

/** Renders the report for a standalone history check. */
export function renderCheck(
  title: string,
  texts: readonly HistoryText[],
  check: CheckReport,
  dialect?: DialectName,
): string {
  const { verdict, model, operations, indeterminate, partitions, explanation, notes } = check;
  return renderReport({
    title,
    verdict,
    check,
    reasons: [explanation],
    facts: {
      Model: model,
      Operations: `${operations}, ${indeterminate} of them with an unknown outcome, on ${count(partitions, "object")}`,
      ...(notes && { Notes: notes.join("; ") }),
    },
    record: recordOfTexts(texts, undefined, dialect),
  });
}

/** Renders a report as a self-contained HTML page. */
export function renderReport({ title, verdict, reasons, facts, check, record }: Report): string {
  const { illegal, anomalies } = check;
  // An operation is named by its process and line, because line numbers are ambiguous with several files.
  const nameOf = ({ process, invokeLine }: Origin): string => `${process} ${invokeLine}`;
  const labels = [
    ...(illegal?.counterexample.operations ?? []).map((one, at) => [nameOf(one), String(at + 1)]),
    // Transactions get no number, since each anomaly numbers its own.
    ...(anomalies ?? []).flatMap(({ transactions }) => transactions.map((one) => [nameOf(one), ""])),
  ];
  // Only "<" needs escaping, since nothing else can close the script element.
  const data = {
    html: JSON.stringify({ ...timelineOf(record), labels }).replaceAll("<", "\\u003c"),
  };
  const page = html`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>${verdict}: ${title}</title>
<style>${asset("report.css")}</style>
</head>
<body>
<header class="${verdict}"><h1>${VERDICTS[verdict]}</h1><p>${title}</p></header>
<main>
${reasons.length > 0 ? html`<section><h2>Why</h2>${reasons.map((reason) => html`<pre>${reason}</pre>`)}</section>` : html``}
${illegal === undefined ? html`` : html`<section><h2>The ${illegal.counterexample.operations.length} operations ${illegal.counterexample.excerpt ? "around" : "that show"} the violation</h2><p>On ${illegal.partition}, of ${illegal.operations}. Each bar is an operation from its call to its response; a dot is the moment at which it takes effect. ${illegal.counterexample.excerpt ? "The longest valid order ends here" : "No order of these operations is valid"}:</p>${drawCounterexample(illegal.counterexample)}</section>`}
${anomalies === undefined ? html`` : html`<section><h2>Isolation anomalies</h2>${anomalies.map(drawAnomaly)}</section>`}
<section><h2>Over time</h2>${drawCharts(record)}</section>
<section><h2>Operations</h2>
<div class="controls" role="toolbar" aria-label="Timeline">
<button type="button" data-action="in">Zoom in</button><button type="button" data-action="out">Zoom out</button>
<button type="button" data-action="left">Earlier</button><button type="button" data-action="right">Later</button>
<button type="button" data-action="all">All</button>${labels.length > 0 ? html`<button type="button" data-action="shown">Violation</button>` : html``}
<span>Keys: + and - zoom, left and right move, up and down step through operations; Shift and the wheel zoom too. <span class="key ok">ok</span> <span class="key fail">fail</span> <span class="key info">info</span></span>
</div>
<canvas id="timeline" tabindex="0" role="img" aria-label="Operations by process over time" aria-describedby="told"></canvas>
<p id="told" role="status">Point at an operation to see its details.</p>
${record.omitted > 0 ? html`<p>${record.omitted} later operations are not drawn.</p>` : html``}
${tabulate(record.counts)}
</section>
<section><h2>About</h2><dl>${Object.entries(facts).map(([name, fact]) => html`<dt>${name}</dt><dd>${fact}</dd>`)}</dl></section>
</main>
<script type="application/json" id="data">${data}</script>
<script>${asset("report.js")}</script>
</body>
</html>
`;
  return page.html;
}
