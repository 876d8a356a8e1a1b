import type { Finding } from "./finding.ts";
import { type ClusterSurvey, nameOf } from "./survey.ts";

/** Reports each broken peer connection, from the point of view of the dialling node. */
export function linkFindings({ nodes }: ClusterSurvey): Finding[] {
  return nodes.flatMap((node) =>
    (node.report?.linkProblems ?? []).map(({ peer, address, problem }): Finding => {
      const isRunning = nodes.some(({ name, status }) => name === peer && status !== undefined);
      return {
        // A node that is down is reported separately.
        severity: isRunning ? "risky" : "note",
        check: "link",
        node: nameOf(node),
        problem: `it cannot connect to ${peer} at ${address}: ${problem}`,
        advice: isRunning
          ? `${peer} is running. Check DNS, firewalls and the peer certificates; the node retries by itself.`
          : `The node reconnects by itself once ${peer} runs at that address.`,
      };
    }),
  );
}
