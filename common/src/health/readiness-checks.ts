import type { Finding } from "./finding.ts";
import { type NodeSurvey, nameOf } from "./survey.ts";

/** Reports a voter that has a leader but cannot serve. A learner is expected to be catching up. */
export function unreadyVoter(node: NodeSurvey): Finding[] {
  const { role, unreadyReason } = node.status ?? {};
  if (unreadyReason === undefined || role === "learner") return [];
  return [
    {
      severity: "risky",
      check: "ready",
      node: nameOf(node),
      problem: `this voter is not ready: ${unreadyReason}`,
      advice:
        "This is normal for a moment after a start or an election. If it lasts, its log and the leader's say why. Stop no other node until `quorate member check` passes.",
    },
  ];
}

/** The finding for a node that holds committed entries that the leader lacks. */
export function conflict(node: NodeSurvey): Finding {
  return {
    severity: "wrong",
    check: "rollback",
    node: nameOf(node),
    problem:
      "it holds committed entries that the leader lacks: the other members run on older copies of their data",
    advice:
      "Keep its data directory, which may have the only copy of those writes, and choose which data to continue with: `quorate runbook damaged-data-directory`.",
  };
}
