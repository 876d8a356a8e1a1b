import { checkServerIdentity, type PeerCertificate } from "node:tls";
import { hostOf } from "#common/address";
import { idText } from "../raft/index.ts";

/** Who a caller claims to be. */
interface Claim {
  readonly id: number;
  /** host:port at which it can be dialled, "" when it does not know. */
  readonly address: string;
  /** Whether a configuration change set that address. */
  readonly readdressed: boolean;
}

/** What a node knows about the members whose certificates it checks. */
export interface KnownNames {
  /** Returns a member's name and the hosts at which it is dialled, or undefined for an unknown member. */
  namesOf(id: number): readonly string[] | undefined;
  /**
   * The leader's ID if it is in this node's configuration, otherwise 0. A node with a known leader will learn
   * of all other members from it.
   */
  readonly knownLeader: number;
}

/**
 * Whether a certificate belongs to a member. "unsettled" means that this node may be missing the log entry
 * that would confirm it.
 */
export type CertificateMatch = "its own" | "unsettled" | { readonly problem: string };

/**
 * Checks whether a caller's certificate belongs to the member that it claims to be. A trusted authority
 * signed the certificate, but that alone makes nobody a member: one of its subject alternative names must be
 * the member's name, or the host at which the member is dialled.
 *
 * A member that was added or moved by an entry that this node lacks may be the leader. If this node rejected
 * it, it would never get that entry (thesis, section 4.1). So while no known member leads, the address that
 * the caller itself gives is accepted. `wasAccepted` is set if the same certificate was accepted that way
 * before, and is now checked against what this node has learned since.
 */
export function judgeCertificate(
  claim: Claim,
  certificate: PeerCertificate,
  known: KnownNames,
  wasAccepted = false,
): CertificateMatch {
  const names = known.namesOf(claim.id);
  // A leader whose address changed is already known, but may still be replicating that change.
  const learnsMembers = known.knownLeader !== 0 && !(wasAccepted && known.knownLeader === claim.id);
  if (names?.some((name) => matchesName(certificate, name)) === true) return "its own";
  const mayLackEntry = (names === undefined || claim.readdressed) && !learnsMembers;
  if (mayLackEntry && matchesName(certificate, hostOf(claim.address))) return "unsettled";
  const shown = certificate.subjectaltname ?? "nobody";
  const problem =
    names === undefined
      ? `the caller's certificate is for ${shown}, and this node has no record of member ${idText(claim.id)}`
      : `the caller's certificate is for ${shown}, and member ${idText(claim.id)} is ${names.join(" or ")}: it needs a certificate for its name or its peer address, see --peer-tls-cert`;
  return { problem };
}

/**
 * Whether any subject alternative name, including a wildcard, matches this name or IP address. The common
 * name is ignored.
 */
function matchesName(certificate: PeerCertificate, name: string): boolean {
  if (certificate.subjectaltname === undefined || name === "") return false;
  const withoutName = { ...certificate, subject: { ...certificate.subject, CN: "" } };
  return checkServerIdentity(name, withoutName) === undefined;
}
