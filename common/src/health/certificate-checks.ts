import { count, span } from "../format.ts";
import type { Finding, NodeFinding } from "./finding.ts";
import type { NodeSurvey, ReportInfo } from "./survey.ts";

/** How long before its expiry a certificate should be renewed, in milliseconds: 30 days. */
const CERTIFICATE_LEFT_MS = 30 * 86_400_000;

function expiry(subject: string, leftMs: number, advice: string): NodeFinding[] {
  if (leftMs >= CERTIFICATE_LEFT_MS) return [];
  const isExpired = leftMs <= 0;
  const problem = `${subject} ${isExpired ? "has expired" : `expires in ${span(leftMs)}`}`;
  return [{ severity: isExpired ? "wrong" : "risky", check: "certificates", problem, advice }];
}

/** Checks the certificate and the CA of a port, the first of which expires in `leftMs` milliseconds. */
export function certificateExpiry(port: string, leftMs: number): NodeFinding[] {
  return expiry(
    `its CA or certificate for the ${port} port`,
    leftMs,
    "Replace the file that the node's log names: it is reloaded without a restart. To renew a certificate, see `quorate runbook expired-certificate`.",
  );
}

/** Checks the CA by which a command verifies the nodes, which expires in `leftMs` milliseconds. */
export function trustedCaExpiry(leftMs: number): Finding[] {
  const advice = "Add a new CA to the CA file of every client, and then give the nodes certificates from it.";
  return expiry("the CA in --tls-ca", leftMs, advice).map((finding) => ({ ...finding, node: null }));
}

/** Checks the TLS files of a node, and compares its revocation lists with those of all `nodes`. */
export function tlsFiles({ certificates }: ReportInfo, nodes: readonly NodeSurvey[]): NodeFinding[] {
  const all = nodes.flatMap(({ report }) => report?.certificates ?? []);
  return certificates.flatMap(({ port, foreignRevocationLists, revoked, filesProblem }) => {
    const found: (readonly [problem: string, advice: string])[] = [];
    // Only a warning: the lists may belong to intermediate CAs, which the node sees only in callers'
    // certificate chains.
    if (foreignRevocationLists) {
      found.push([
        `its ${port} port has no revocation list from a CA that it trusts, so it rejects no revoked certificates`,
        `Write the revocation list of the CA in --${port}-tls-ca to the --${port}-tls-crl file: the node reloads it without a restart.`,
      ]);
    }
    const most = Math.max(0, ...all.map((each) => (each.port === port ? (each.revoked ?? 0) : 0)));
    if (revoked !== undefined && revoked < most) {
      found.push([
        `its ${port} port lists ${count(revoked, "revoked certificate")}, but another node lists ${most}`,
        `Copy the newest revocation list to its --${port}-tls-crl file: until then, this node accepts certificates that other nodes reject.`,
      ]);
    }
    if (filesProblem !== undefined) {
      found.push([
        `the TLS files of its ${port} port cannot be used: ${filesProblem}`,
        "Fix them: the node keeps using the files that it loaded last, and would fail to restart.",
      ]);
    }
    return found.map(([problem, advice]) => ({ severity: "risky", check: "certificates", problem, advice }));
  });
}

/** What to do if `problem` says that a node's certificate could not be verified; otherwise undefined. */
export function rejectedCertificateAdvice(problem: string): string | undefined {
  if (/certificate has expired/i.test(problem) && !/client certificate/.test(problem)) {
    return "Renew its certificates, which it reads without a restart: `quorate runbook expired-certificate`.";
  }
  if (!problem.includes("the server's certificate was rejected")) return undefined;
  if (/not yet valid/.test(problem)) return "Check the clocks of this machine and of the one that issued it.";
  if (/altnames/.test(problem)) {
    return "Its certificate is for another host. If the nodes' folders were swapped, start each node with its own. Otherwise use an address that the certificate has, or add this one with the option --host of `quorate init --update` or `quorate cert node`.";
  }
  return "Its certificate is not from a CA that this command trusts. Its folder and your context may be from different runs of `quorate init`: use the folders of one run everywhere. Without a context, pass --tls-ca.";
}
