import { span } from "../format.ts";
import type { Finding } from "./finding.ts";
import { isLeader, type NodeSurvey, nameOf } from "./survey.ts";

/** Checks the backups of all nodes: the leader takes them, and any node may become the leader. */
export function backupFindings(nodes: readonly NodeSurvey[]): Finding[] {
  const reporting = nodes.filter(({ report }) => report !== undefined);
  return [...missingSchedules(reporting), ...failedBackups(reporting.find(isLeader))];
}

function missingSchedules(nodes: readonly NodeSurvey[]): Finding[] {
  const leader = nodes.find(isLeader);
  const lacking = nodes.filter(({ report }) => report?.backups === undefined);
  const about = { check: "backups", advice: "Set --backup-dir on every node." };
  if (lacking.length === nodes.length) {
    if (leader === undefined) return [];
    return [
      { severity: "note", node: leader.name, problem: "scheduled backups are not configured", ...about },
    ];
  }
  return lacking.map((node) => {
    if (node === leader) {
      const problem = "it is the leader and has no backups configured, although other nodes do";
      return { severity: "risky", node: nameOf(node), problem, ...about };
    }
    const problem = "it has no backups configured, so none are made if it becomes the leader";
    return { severity: "note", node: nameOf(node), problem, ...about };
  });
}

function failedBackups(leader: NodeSurvey | undefined): Finding[] {
  if (leader?.report?.backups === undefined) return [];
  const { ageMs = 0, everyMs, failing } = leader.report.backups;
  const isOld = ageMs > 2 * everyMs;
  if (!isOld && !failing) return [];
  const problem = isOld
    ? `there has been no backup for ${span(ageMs)}, though one is due every ${span(everyMs)}`
    : "the last backup failed";
  const advice =
    "Search the node's log for `the backup failed` to find the cause. In the meantime, make a backup with `quorate backup create FILE`.";
  return [{ check: "backups", node: leader.name, severity: isOld ? "wrong" : "risky", problem, advice }];
}
