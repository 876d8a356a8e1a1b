/**
 * `wrong`: something is broken. `risky`: something may break soon. `note`: informational, and possibly
 * intended.
 */
export type Severity = "wrong" | "risky" | "note";

/** Display labels for the console and `quorate doctor`. JSON output uses the raw severity. */
export const severityLabels = { wrong: "error", risky: "warning", note: "note" } as const;

/** The result of a health check that did not pass. */
export interface Finding {
  readonly severity: Severity;
  /** The name of the check; stable, for scripts. */
  readonly check: string;
  /** Name or endpoint of the node concerned; null for the cluster. */
  readonly node: string | null;
  /** A one-sentence description of the problem. */
  readonly problem: string;
  /** The recommended action. */
  readonly advice: string;
}

/** A finding that is not yet attributed to a node. */
export type NodeFinding = Omit<Finding, "node">;

const order: readonly Severity[] = ["wrong", "risky", "note"];

/** Sorts findings by severity, most severe first. */
export function worstFirst(findings: readonly Finding[]): Finding[] {
  return [...findings].sort((a, b) => order.indexOf(a.severity) - order.indexOf(b.severity));
}

/** Turns a clause, as in a line of the log, into the advice of a finding. */
export function sentence(clause: string): string {
  return `${clause.charAt(0).toUpperCase()}${clause.slice(1)}.`;
}
