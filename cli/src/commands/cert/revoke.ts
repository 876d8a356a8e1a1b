import type { X509Certificate } from "node:crypto";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { defineCommand } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { authorityFolder, authorityFolderOption } from "./authority-folder.ts";
import { authorities, readAuthority, readCertificate } from "./files.ts";
import { replacedCertificates, replacedPath } from "./replaced-certificates.ts";
import { revoke } from "./revocation-list.ts";

/** `quorate cert revoke NAME`: revokes certificates. */
export const certRevoke = defineCommand({
  name: "cert revoke",
  summary: "Revoke the certificates of a node or client",
  details:
    "Adds the named certificates to the revocation lists ca.crl and peer-ca.crl; for a node, also those that renewals have replaced. Copy the lists to every node (--client-tls-crl, --peer-tls-crl), which then rejects the certificates and closes their connections immediately. To rotate the certificate of a node that stays in the cluster, keep a copy of the old certificate, create a new one with `cert node --force`, and revoke the copy.",
  local: "prints",
  positionals: {
    name: {
      describe: "The name of a node or client, or a file with a certificate",
      required: true,
      completes: "file",
    },
  },
  options: authorityFolderOption,
  examples: [["quorate cert revoke ann", "Revoke the certificate in certs/client-ann.crt"]],
  async run({ name, dir: given }, context) {
    const dir = authorityFolder(given, context.terminal);
    const files = filesOf(dir, name);
    const authorityFile = files.find((file) => readCertificate(file).ca);
    if (authorityFile !== undefined) {
      throw new CommandFailure(
        exitCode.usage,
        `${authorityFile} is a CA certificate: revoking it would lock out every node and client whose certificate it signed. To replace a CA, see \`quorate runbook replace-ca\``,
      );
    }
    const fileOf = new Map(files.map((file) => [readCertificate(file), file]));
    const earlier = files.includes(join(dir, `${name}.crt`)) ? replacedCertificates(dir, name) : [];
    const revoked = (await revokeSigned(dir, [...fileOf.keys(), ...earlier])).map(
      ({ certificate, list }) => ({
        file: fileOf.get(certificate) ?? replacedPath(dir, name),
        serial: certificate.serialNumber,
        list,
      }),
    );
    if (!files.every((file) => revoked.some((each) => each.file === file))) {
      throw new CommandFailure(
        exitCode.usage,
        `${name}: no CA in ${dir} signed it, so it cannot be revoked there; use --dir to choose another directory`,
      );
    }
    context.output.document({ name, revoked }, () =>
      revoked.map(({ file, serial, list }) => `revoked ${file} (${serial}) in ${list}\n`).join(""),
    );
  },
});

/** A certificate, and the revocation list that now has it. */
export interface Revoked {
  readonly certificate: X509Certificate;
  readonly list: string;
}

/** Revokes those of the certificates that a CA in `dir` has signed. @throws CommandFailure (usage). */
export async function revokeSigned(
  dir: string,
  certificates: readonly X509Certificate[],
): Promise<Revoked[]> {
  const revoked: Revoked[] = [];
  for (const authority of Object.values(authorities)) {
    const issuer = readCertificate(join(dir, `${authority}.crt`));
    const signed = certificates.filter((certificate) => isSignedBy(certificate, issuer));
    if (signed.length === 0) continue;
    const list = await revoke(dir, authority, readAuthority(dir, authority), signed);
    revoked.push(...signed.map((certificate) => ({ certificate, list })));
  }
  return revoked;
}

/**
 * The certificate files of the named node or client. @throws CommandFailure if the name matches neither, or
 * both.
 */
function filesOf(dir: string, name: string): readonly string[] {
  const nodeFiles = [`${name}.crt`, `${name}-peer.crt`].map((file) => join(dir, file)).filter(existsSync);
  const clientFile = join(dir, `client-${name}.crt`);
  if (nodeFiles.length > 0 && existsSync(clientFile)) {
    throw new CommandFailure(
      exitCode.usage,
      `both a node and a client are named ${name}: pass the certificate's file instead, such as ${clientFile}`,
    );
  }
  if (nodeFiles.length > 0) return nodeFiles;
  const file = existsSync(clientFile) ? clientFile : name;
  if (existsSync(file)) return [file];
  throw new CommandFailure(
    exitCode.usage,
    `${dir} holds no certificate of a node or client called ${name}. For a cluster from \`quorate init\`, --dir is its folder admin`,
  );
}

function isSignedBy(certificate: X509Certificate, issuer: X509Certificate): boolean {
  return certificate.checkIssued(issuer) && certificate.verify(issuer.publicKey);
}
