import { rmSync } from "node:fs";
import { defineCommand } from "../../command.js";
import { makeAuthority } from "./authority.js";
import { authorities, certificateOptions, readDays, writeIssued } from "./files.js";
import { revocationListPath, revoke } from "./revocation-list.js";

/** `quorate cert init`: creates the certificate authorities for a cluster. */
export const certInit = defineCommand({
  name: "cert init",
  summary: "Create the two CAs that sign a cluster's certificates",
  details:
    "`ca` signs the certificates for client connections, and `peer-ca` those for connections between nodes. Keep ca.key and peer-ca.key away from nodes and clients, because anyone who has them can issue certificates. The revocation lists ca.crl and peer-ca.crl start empty.",
  local: "prints",
  options: {
    ...certificateOptions,
    days: { type: "string", value: "N", default: "3650", describe: "Days until the CA certificates expire" },
  },
  examples: [["quorate cert init", "Write the CAs to the directory certs"]],
  async run({ dir, force, days }, context) {
    const validDays = readDays(days);
    const made: string[] = [];
    for (const name of Object.values(authorities)) {
      const issued = await makeAuthority(`Quorate ${name}`, validDays);
      made.push(...Object.values(writeIssued(dir, name, issued, force)));
      // The previous CA's revocation list does not apply to the new CA.
      rmSync(revocationListPath(dir, name), { force: true });
      made.push(await revoke(dir, name, issued, []));
    }
    context.output.document({ files: made }, () => `${made.join("\n")}\n`);
  },
});
