import { join } from "node:path";
import { shellWord } from "#common/shell-word";
import { defineCommand } from "../../command.ts";
import { issue } from "./authority.ts";
import { authorityFolder, authorityFolderOption } from "./authority-folder.ts";
import {
  authorities,
  certificateOptions,
  readAuthority,
  readDays,
  warnIfOutlived,
  writeIssued,
} from "./files.ts";
import { warnIfReadable } from "./kept-modes.ts";

/** `quorate cert client NAME`: issues a client certificate. */
export const certClient = defineCommand({
  name: "cert client",
  summary: "Create a client certificate",
  details:
    "Prints the options to connect with; `quorate context set` saves them. The certificate authenticates the user of that name, even without a token, and is rejected together with another user's token. For the first administrator, name it root.",
  local: "prints",
  positionals: { name: { describe: "Name of the person or application", required: true } },
  options: {
    ...certificateOptions,
    ...authorityFolderOption,
    days: { type: "string", value: "N", default: "365", describe: "Days until the certificate expires" },
  },
  examples: [["quorate cert client ann", "Writes certs/client-ann.crt and .key"]],
  async run({ name, dir: given, force, days }, context) {
    const dir = authorityFolder(given, context.terminal);
    const request = {
      name,
      hosts: [],
      uses: ["clientAuth"],
      days: readDays(days),
    } as const;
    const issued = await issue(readAuthority(dir, authorities.clients), request);
    const { cert, key } = writeIssued(dir, `client-${name}`, issued, force);
    const ca = join(dir, `${authorities.clients}.crt`);
    warnIfOutlived(ca, request.days, context.terminal);
    warnIfReadable([key], context.terminal);
    const options = [
      `--tls-ca ${shellWord(ca)}`,
      `--tls-cert ${shellWord(cert)}`,
      `--tls-key ${shellWord(key)}`,
    ];
    context.output.document({ name, options }, () => `${options.join(" \\\n")}\n`);
  },
});
