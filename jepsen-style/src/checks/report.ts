import type { Notes } from "../history/notes.js";
import type { Counterexample } from "./counterexample.js";
import { describeOutcomes, lackOfEvidence, type Outcomes } from "./evidence.js";
import type { ModelName } from "./model-choice.js";
import type { ReportedAnomaly } from "./transaction-report.js";

/** Why a history is illegal. */
export interface IllegalPartition {
  /** The key of the partition. */
  readonly partition: string;
  /** The number of operations in the partition, except those that cannot affect the verdict. */
  readonly operations: number;
  /** A small set of operations that proves the partition illegal. */
  readonly counterexample: Counterexample;
}

/** The result of a check, as the commands report it. */
export interface CheckReport {
  /** The verdict. */
  readonly verdict: "ok" | "illegal" | "unknown";
  /** A human-readable verdict in the first line, followed by its evidence. */
  readonly explanation: string;
  /** The model. */
  readonly model: ModelName;
  /** The number of operations that happened or may have. */
  readonly operations: number;
  /** The number of operations with an unknown outcome. */
  readonly indeterminate: number;
  /** How the operations ended; absent if a limit was reached before they were counted. */
  readonly outcomes?: Outcomes;
  /** The number of partitions checked: objects that are judged independently. */
  readonly partitions: number;
  /** How long reading and checking took. */
  readonly durationMs: number;
  /** The evidence of the violation, if the history is illegal. */
  readonly illegal?: IllegalPartition;
  /** For illegal transactions: the anomalies, which the isolation level forbids. */
  readonly anomalies?: readonly ReportedAnomaly[];
  /** Notes that count the ignored input, such as failed operations; absent if there is none. */
  readonly notes?: readonly string[];
  /** For an unknown verdict: the undecided partitions. */
  readonly undecided?: readonly string[];
}

/**
 * Merges the reports of several threads, each about its own partitions. The verdict is `ok` only with
 * evidence, and the explanation states the outcomes.
 */
export function mergeReports(reports: readonly CheckReport[], durationMs: number): CheckReport {
  const report = { ...mergeVerdicts(reports), ...totalsOf(reports), durationMs };
  const { outcomes, verdict, model, operations, partitions } = report;
  if (outcomes === undefined) return report;
  const lack = verdict === "ok" ? lackOfEvidence(outcomes, model === "custom") : undefined;
  if (lack !== undefined) {
    const lines = [`unknown: ${lack}, so the history proves nothing`, ...describeOutcomes(outcomes)];
    return { ...report, verdict: "unknown", explanation: lines.join("\n"), undecided: [] };
  }
  const lines =
    verdict === "ok" && reports.length > 1
      ? [`ok: linearizable (${count(operations, "operation")}, ${count(partitions, "partition")})`]
      : report.explanation.split("\n");
  const isHint = (line: string): boolean => line.startsWith("hint: ");
  const hints = new Set(lines.filter(isHint));
  if (verdict === "ok" && outcomes.unobserved !== undefined) {
    const { count: keys, example } = outcomes.unobserved;
    hints.add(
      `hint: nothing observed ${count(keys, "key")}, such as ${example}, which can hide a lost write; ` +
        "read every key at the end, and check that reads and writes spell it alike",
    );
  }
  const explanation = [...lines.filter((line) => !isHint(line)), ...describeOutcomes(outcomes), ...hints];
  return { ...report, explanation: explanation.join("\n") };
}

function mergeVerdicts(reports: readonly CheckReport[]): CheckReport {
  const first = reports.find(({ notes }) => notes !== undefined) ?? reports[0];
  if (first === undefined) throw new Error("no report to merge");
  const illegal = reports.find(({ verdict }) => verdict === "illegal");
  const unknown = reports.filter(({ verdict }) => verdict === "unknown");
  if (illegal !== undefined || unknown.length === 0) return illegal ?? first;
  const explanation = unknown.map((report) => report.explanation).join("\n");
  const undecided = unknown.flatMap((report) => report.undecided ?? []);
  return { ...first, verdict: "unknown", explanation, undecided };
}

/** Each thread reads and counts all operations, but judges only its own partitions. */
function totalsOf(
  reports: readonly CheckReport[],
): Pick<CheckReport, "operations" | "indeterminate" | "partitions" | "outcomes"> {
  const outcomes = reports.find((report) => report.outcomes !== undefined)?.outcomes;
  const observations = reports.reduce((sum, report) => sum + (report.outcomes?.observations ?? 0), 0);
  const parts = reports.flatMap((report) => report.outcomes?.unobserved ?? []);
  const unobserved = parts[0] && { ...parts[0], count: parts.reduce((sum, part) => sum + part.count, 0) };
  return {
    operations: Math.max(...reports.map(({ operations }) => operations)),
    indeterminate: Math.max(...reports.map(({ indeterminate }) => indeterminate)),
    partitions: reports.reduce((sum, { partitions }) => sum + partitions, 0),
    ...(outcomes && { outcomes: { ...outcomes, observations, ...(unobserved && { unobserved }) } }),
  };
}

/** Builds the `notes` field of a report. */
export function notesOf({ texts }: Notes): Pick<CheckReport, "notes"> {
  return texts.length > 0 ? { notes: texts } : {};
}

/** Formats a count with its noun in the singular or plural. */
export function count(number: number, noun: string): string {
  return `${number} ${noun}${number === 1 ? "" : "s"}`;
}
