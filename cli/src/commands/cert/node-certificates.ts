import { existsSync } from "node:fs";
import { join } from "node:path";
import { ignoreSecret } from "../../files/git-ignore.ts";
import type { Terminal } from "../../terminal.ts";
import { addedTrust } from "./added-trust.ts";
import { issue } from "./authority.ts";
import { copyTo } from "./copying.ts";
import { authorities, certificatesFor, readAuthority, warnIfOutlived, writeIssued } from "./files.ts";
import { type HostChanges, hostsToCertify } from "./kept-hosts.ts";
import { warnIfReadable } from "./kept-modes.ts";
import { recordReplaced } from "./replaced-certificates.ts";
import { revocationListPath } from "./revocation-list.ts";

/** The default validity of a node's certificates, in days. */
export const NODE_DAYS = 365;

/** The certificates to issue for a node. */
export interface NodeRequest extends HostChanges {
  readonly days: number;
  /** The directory of the CAs, which also keeps the new certificates. */
  readonly dir: string;
  /** A directory that gets a copy of the files that the node needs. */
  readonly machine: string | undefined;
  /** Whether to replace existing certificates. */
  readonly force: boolean;
}

/** The issued certificates of a node. */
export interface NodeCertificates {
  /** All hosts that they cover. */
  readonly hosts: readonly string[];
  /** The node's files, by the name of the server option that takes them. */
  readonly files: ReadonlyMap<string, string>;
}

/** The names, without an ending, under which the CAs' directory keeps a node's certificates. */
export function certificateNames(node: string): { readonly client: string; readonly peer: string } {
  return { client: node, peer: `${node}-peer` };
}

/** The paths of a node's certificates in the CAs' directory, and of their copies in `machine`. */
export function certificateFiles(node: string, dir: string, machine?: string): string[] {
  return Object.entries(certificateNames(node)).flatMap(([port, name]) => [
    join(dir, `${name}.crt`),
    ...(machine === undefined ? [] : [join(machine, `${port}-cert.pem`)]),
  ]);
}

/**
 * Issues the certificates of a node's client and peer ports, with the names of those that they replace.
 * The CAs and revocation lists that the operator has added in `machine` stay there.
 * @throws CommandFailure (usage).
 */
export async function issueForNode(request: NodeRequest, terminal: Terminal): Promise<NodeCertificates> {
  const { name, days, dir, machine, force } = request;
  const replaced = certificateFiles(name, dir, machine);
  const { hosts, warnings } = hostsToCertify(request, replaced);
  if (force && existsSync(dir)) await recordReplaced(dir, name, certificatesFor(name, replaced));
  const uses = ["serverAuth", "clientAuth"] as const;
  const files = new Map<string, string>();
  const copies = new Map<string, string>();
  const additions = new Map<string, string>();
  for (const port of ["client", "peer"] as const) {
    const authority = port === "client" ? authorities.clients : authorities.peers;
    const issued = await issue(readAuthority(dir, authority), { name, hosts, days, uses });
    const { cert, key } = writeIssued(dir, certificateNames(name)[port], issued, force);
    const ca = join(dir, `${authority}.crt`);
    warnIfOutlived(ca, days, terminal);
    const added =
      machine === undefined ? [] : await addedTrust({ dir, machine, port, authorityFile: ca }, terminal);
    for (const [copy, text] of added) additions.set(copy, text);
    const crl = revocationListPath(dir, authority);
    const portFiles = { cert, key, ca, ...(existsSync(crl) ? { crl } : {}) };
    for (const [kind, file] of Object.entries(portFiles)) {
      const copy = `${port}-${kind}.pem`;
      copies.set(copy, file);
      files.set(`${port}-tls-${kind}`, machine === undefined ? file : join(machine, copy));
    }
  }
  if (machine !== undefined) {
    copyTo(machine, copies, additions);
    for (const port of ["client", "peer"]) ignoreSecret(join(machine, `${port}-key.pem`));
  }
  for (const warning of warnings) terminal.error(`quorate: ${warning}`);
  warnIfReadable(
    [...files].flatMap(([option, file]) => (option.endsWith("-key") ? file : [])),
    terminal,
  );
  return { hosts, files };
}
