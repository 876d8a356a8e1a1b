/**
 * `wrong`: something does not work. `risky`: it may soon not. `note`: worth knowing, but perhaps intended.
 */
export type Severity = "wrong" | "risky" | "note";

/** How the console and `quorate doctor` display a severity. JSON has the severity itself. */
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
  /** What to do about it. */
  readonly advice: string;
}

/** A finding that is not yet attributed to a node. */
export type NodeFinding = Omit<Finding, "node">;

const order: readonly Severity[] = ["wrong", "risky", "note"];

/** The findings, the worst first. */
export function worstFirst(findings: readonly Finding[]): Finding[] {
  return [...findings].sort((a, b) => order.indexOf(a.severity) - order.indexOf(b.severity));
}
