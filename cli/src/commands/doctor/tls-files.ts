import type { NodeReport } from "@quorate/sdk";
import type { SurveyedNode } from "../../cluster/survey.js";
import { count } from "../../output/quantity.js";
import type { Finding } from "./finding.js";

/** What is risky with the TLS files of a node, by themselves and beside those of all `nodes`. */
export function tlsFileProblems(
  { certificates }: NodeReport,
  nodes: readonly SurveyedNode[],
): Omit<Finding, "node">[] {
  const all = nodes.flatMap(({ report }) => report?.certificates ?? []);
  return certificates.flatMap(({ port, foreignRevocationLists, revoked, filesProblem }) => {
    const found: (readonly [problem: string, advice: string])[] = [];
    // Only a risk: the lists may be those of intermediate CAs, which only callers know.
    if (foreignRevocationLists) {
      found.push([
        `its ${port} port has no revocation list of a CA that it trusts: no certificate that those signed is revoked`,
        `Write the list of the CA in --${port}-tls-ca to the file of --${port}-tls-crl: the node takes it without a restart.`,
      ]);
    }
    const most = Math.max(0, ...all.map((each) => (each.port === port ? (each.revoked ?? 0) : 0)));
    if (revoked !== undefined && revoked < most) {
      found.push([
        `its ${port} port knows ${count(revoked, "revoked certificate")}, another node ${most}`,
        `Copy the newest revocation list to the file of its --${port}-tls-crl: until then it lets in who is refused elsewhere.`,
      ]);
    }
    if (filesProblem !== undefined) {
      found.push([
        `the TLS files of its ${port} port cannot be used: ${filesProblem}`,
        "Set them right: the node keeps what it read last, and would not start again.",
      ]);
    }
    return found.map(([problem, advice]) => ({ severity: "risky", check: "certificates", problem, advice }));
  });
}
