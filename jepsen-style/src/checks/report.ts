import type { Notes } from "../history/notes.js";
import type { Counterexample } from "./counterexample.js";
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
  /** A human-readable verdict; more than one line when illegal. */
  readonly explanation: string;
  /** The model. */
  readonly model: ModelName;
  /** The number of operations that happened or may have. */
  readonly operations: number;
  /** The number of operations with an unknown outcome. */
  readonly indeterminate: number;
  /** The number of partitions checked: objects that are judged independently. */
  readonly partitions: number;
  /** How long reading and checking took. */
  readonly durationMs: number;
  /** The evidence of the violation, if the history is illegal. */
  readonly illegal?: IllegalPartition;
  /** For illegal transactions: the anomalies, which no serial order explains. */
  readonly anomalies?: readonly ReportedAnomaly[];
  /** Notes that count the ignored input, such as failed operations; absent if there is none. */
  readonly notes?: readonly string[];
  /** For an unknown verdict: the undecided partitions. */
  readonly undecided?: readonly string[];
}

/** Merges the reports of several threads, each about its own partitions. */
export function mergeReports(reports: readonly CheckReport[], durationMs: number): CheckReport {
  const [first] = reports;
  if (first === undefined) throw new Error("no report to merge");
  // Each thread reads and counts all operations, but judges only its own partitions.
  const totals = {
    operations: Math.max(...reports.map(({ operations }) => operations)),
    indeterminate: Math.max(...reports.map(({ indeterminate }) => indeterminate)),
    partitions: reports.reduce((sum, { partitions }) => sum + partitions, 0),
    durationMs,
  };
  const illegal = reports.find(({ verdict }) => verdict === "illegal");
  if (illegal !== undefined) return { ...illegal, ...totals };
  const unknown = reports.filter(({ verdict }) => verdict === "unknown");
  if (unknown.length > 0) {
    const explanation = unknown.map((report) => report.explanation).join("\n");
    const undecided = unknown.flatMap((report) => report.undecided ?? []);
    return { ...first, ...totals, verdict: "unknown", explanation, undecided };
  }
  if (totals.operations === totals.indeterminate) {
    const explanation = "unknown: no operation completed, so the history proves nothing";
    return { ...first, ...totals, verdict: "unknown", explanation, undecided: [] };
  }
  if (reports.length === 1) return { ...first, durationMs };
  const explanation = `ok: linearizable (${count(totals.operations, "operation")}, ${count(totals.partitions, "partition")})`;
  return { ...first, ...totals, explanation };
}

/** Builds the `notes` field of a report. */
export function notesOf({ texts }: Notes): Pick<CheckReport, "notes"> {
  return texts.length > 0 ? { notes: texts } : {};
}

/** Formats a count with its noun in the singular or plural. */
export function count(number: number, noun: string): string {
  return `${number} ${noun}${number === 1 ? "" : "s"}`;
}
