import type { Notes } from "../history/notes.ts";
import type { Counterexample } from "./counterexample.ts";
import { describeOutcomes, lackOfEvidence, type Outcomes } from "./evidence.ts";
import type { ModelName } from "./model-names.ts";
import type { ReportedAnomaly } from "./transaction-report.ts";

/** Why a history is illegal. */
export interface IllegalPartition {
  /** The key of the partition. */
  readonly partition: string;
  /** The number of operations in the partition, except those that cannot affect the verdict. */
  readonly operations: number;
  /** A small set of operations that proves the partition illegal. */
  readonly counterexample: Counterexample;
}

/** How much of an illegal history is affected. */
export interface Extent {
  /** The partitions that are not linearizable. */
  readonly illegal: readonly string[];
  /** The number of partitions that could not be decided quickly. */
  readonly undecided: number;
  /** For sets: the elements that a read certainly lacks, or certainly should not contain. */
  readonly elements: readonly string[];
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
  /** The keys and elements that are affected, if a history of objects is illegal. */
  readonly extent?: Extent;
  /** For illegal transactions: the anomalies, which the isolation level forbids. */
  readonly anomalies?: readonly ReportedAnomaly[];
  /** Notes that count the ignored input, such as failed operations; absent if there is none. */
  readonly notes?: readonly string[];
  /** For an unknown verdict: the undecided partitions. */
  readonly undecided?: readonly string[];
}

/** A report before its evidence is weighed. */
export type Findings = Omit<CheckReport, "durationMs">;

/** Adds the outcomes to the explanation. The verdict stays `ok` only with evidence. */
export function withEvidence(report: Findings): Findings {
  const { outcomes, verdict, model } = report;
  if (outcomes === undefined) return report;
  const lack = verdict === "ok" ? lackOfEvidence(outcomes, model === "custom") : undefined;
  if (lack !== undefined) {
    const lines = [`unknown: ${lack}, so the history proves nothing`, ...describeOutcomes(outcomes)];
    return { ...report, verdict: "unknown", explanation: lines.join("\n"), undecided: [] };
  }
  const lines = report.explanation.split("\n");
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

/** Builds the `notes` field of a report. */
export function notesOf({ texts }: Notes): Pick<CheckReport, "notes"> {
  return texts.length > 0 ? { notes: texts } : {};
}

/** Formats a count with its noun in the singular or plural. */
export function count(number: number, noun: string): string {
  return `${number} ${noun}${number === 1 ? "" : "s"}`;
}
