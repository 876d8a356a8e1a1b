import { rmSync } from "node:fs";
import { join } from "node:path";
import { defineCommand } from "../../command.ts";
import { makeAuthority } from "./authority.ts";
import { authorities, certificateIn, certificateOptions, readDays, writeIssued } from "./files.ts";
import { recordOldAuthorities } from "./old-authorities.ts";
import { revocationListPath, revoke } from "./revocation-list.ts";

/** The default validity of a CA, in days. */
export const AUTHORITY_DAYS = 3_650;

/** `quorate cert init`: creates the certificate authorities for a cluster. */
export const certInit = defineCommand({
  name: "cert init",
  summary: "Create the two CAs that sign a cluster's certificates",
  details:
    "`ca` signs the certificates for client connections, and `peer-ca` those for connections between nodes. Keep ca.key and peer-ca.key away from nodes and clients, because anyone who has them can issue certificates. The revocation lists ca.crl and peer-ca.crl start empty. With --force, all existing certificates must be issued again: see `quorate runbook replace-ca`.",
  local: "prints",
  options: {
    ...certificateOptions,
    days: {
      type: "string",
      value: "N",
      default: String(AUTHORITY_DAYS),
      describe: "Days until the CA certificates expire",
    },
  },
  examples: [["quorate cert init", "Write the CAs to the directory certs"]],
  async run({ dir, force, days }, context) {
    const made = await createAuthorities(dir, readDays(days), force);
    context.output.document({ files: made }, () => `${made.join("\n")}\n`);
  },
});

/** Writes both CAs with empty revocation lists, and returns the paths. @throws CommandFailure (usage). */
export async function createAuthorities(dir: string, days: number, force: boolean): Promise<string[]> {
  const made: string[] = [];
  for (const name of Object.values(authorities)) {
    const issued = await makeAuthority(`Quorate ${name}`, days);
    const old = force ? certificateIn(join(dir, `${name}.crt`)) : undefined;
    if (old !== undefined) await recordOldAuthorities(dir, [old]);
    made.push(...Object.values(writeIssued(dir, name, issued, force)));
    // The previous CA's revocation list does not apply to the new CA.
    rmSync(revocationListPath(dir, name), { force: true });
    made.push(await revoke(dir, name, issued, []));
  }
  return made;
}
