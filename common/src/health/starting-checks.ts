import { rejectedCertificateAdvice } from "./certificate-checks.ts";
import type { Finding } from "./finding.ts";
import { type ClusterSurvey, type NodeSurvey, nameOf, type StartingNode } from "./survey.ts";

/** Describes a node that runs, but has not opened its client port. */
export function startingProblem({ isVerified, reason }: StartingNode): string {
  return `it is running, but has not joined a cluster${isVerified ? ":" : ", and"} ${reason}`;
}

/** The finding for such a node, which is known by `name`. */
export function startingFinding(name: string, starting: StartingNode): Finding {
  return {
    severity: "wrong",
    check: "joined",
    node: name,
    problem: startingProblem(starting),
    advice:
      (starting.isVerified ? undefined : rejectedCertificateAdvice(starting.reason)) ??
      "Correct what it names. A node that only waits for others continues without a restart.",
  };
}

/** The findings if no node serves clients, and at least one is starting. */
export function formingFindings({ nodes, starting }: ClusterSurvey): Finding[] {
  const running = nodes.filter(({ endpoint }) => starting?.has(endpoint));
  return [
    {
      severity: "wrong",
      check: "leader",
      node: null,
      problem: `no node serves clients yet: ${running.length} of ${nodes.length} are running, and waiting to form or join a cluster`,
      advice:
        "A new cluster forms a few seconds after all its nodes run and accept each other's certificates. If this one has run before, start its nodes with their data.",
    },
    ...nodes.map((node) => {
      const found = starting?.get(node.endpoint);
      return found === undefined ? absent(node) : startingFinding(nameOf(node), found);
    }),
  ];
}

/** From outside, a node that does not run looks like one at another address. */
function absent(node: NodeSurvey): Finding {
  return {
    severity: "wrong",
    check: "reachable",
    node: nameOf(node),
    problem: `no node responds at this address${node.problem === null ? "" : `: ${node.problem}`}`,
    advice:
      "If its node has not been started, start it; if it has stopped, read the end of its log. If it runs, a firewall blocks it or this host is mistyped. To correct a host, run `quorate init NAME=HOST --update`, copy the folders again, and restart all nodes.",
  };
}
