import { type Finding, sentence } from "./finding.js";
import { type NodeSurvey, nameOf } from "./survey.js";

/**
 * The checks that are made from other fields, which older nodes send too. A node's own warning
 * would repeat their findings.
 */
const CHECKED_ELSEWHERE = ["advertised endpoint", "console", "backups"];

/**
 * Reports the nodes' warnings about their own configuration. They are notes, which do not affect the exit
 * code: a node cannot see the firewall or service mesh that may protect it. The exceptions are a cluster that
 * was meant to have authentication and never got it, and a file that a node could not repair.
 */
export function configurationFindings(nodes: readonly NodeSurvey[]): Finding[] {
  return [...nodes.flatMap(warningsOf), ...uncheckedNodes(nodes)];
}

function warningsOf(node: NodeSurvey): Finding[] {
  return (node.report?.configurationWarnings ?? [])
    .filter(({ check }) => !CHECKED_ELSEWHERE.includes(check))
    .map(({ check, problem, advice }) => ({
      severity: ["authentication", "data directory"].includes(check) ? "risky" : "note",
      check,
      node: nameOf(node),
      problem,
      advice: sentence(advice),
    }));
}

function uncheckedNodes(nodes: readonly NodeSurvey[]): Finding[] {
  const older = nodes.filter(
    ({ report }) => report !== undefined && report.configurationWarnings === undefined,
  );
  if (older.length === 0) return [];
  const problem = `the ports of ${older.map(nameOf).join(", ")} were not checked, because versions up to 0.5.0 do not report them`;
  const advice = "Upgrade, or read the warnings that each node logs when it starts.";
  return [{ severity: "note", check: "configuration", node: null, problem, advice }];
}
