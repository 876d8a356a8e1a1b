import { existsSync } from "node:fs";
import { join } from "node:path";
import { shellWord } from "#common/shell-word";
import { defineCommand } from "../../command.ts";
import { CONFIGURATION_FILE, PLAN_FILE } from "../init/layout.ts";
import { authorityFolder, authorityFolderOption } from "./authority-folder.ts";
import { certificateOptions, readDays } from "./files.ts";
import { hostsOfFlag } from "./hosts.ts";
import { dropHostOption } from "./kept-hosts.ts";
import { issueForNode, NODE_DAYS } from "./node-certificates.ts";

/** `quorate cert node NAME`: issues a node's certificates. */
export const certNode = defineCommand({
  name: "cert node",
  summary: "Create the certificates of a node",
  details:
    "Creates one certificate for client connections and one for peer connections, and prints the flags to start the node with. Nodes reload changed files without a restart. With --client-tls-ca and --client-tls-crl, every client needs a certificate: omit both if clients have only tokens. For HTTPS, also pass the client port's files as --http-tls-cert and --http-tls-key.",
  local: "prints",
  positionals: { name: { describe: "The node's name", required: true } },
  options: {
    ...certificateOptions,
    ...authorityFolderOption,
    host: {
      type: "string",
      multiple: true,
      value: "HOST",
      describe:
        "A host name or address of the node, besides its own name and localhost; repeatable. The names of the old certificates in --dir and --machine are kept",
    },
    dropHost: dropHostOption,
    days: {
      type: "string",
      value: "N",
      default: String(NODE_DAYS),
      describe: "Days until the certificates expire",
    },
    machine: {
      type: "string",
      value: "FOLDER",
      completes: "file",
      describe:
        "Copy the files that the node needs to this directory, using the same file names for every node",
    },
  },
  examples: [
    [
      "quorate cert node n1 --host n1.example.com --host 10.0.0.7",
      "Create certificates that are valid for the node's name and address",
    ],
    [
      "quorate cert node n2 --machine machines/n2",
      "Also create a directory to copy to the node's machine or mount in its container",
    ],
    ["quorate cert node n1 --host quorate.example.com --force", "Renew the certificates, and add a name"],
  ],
  async run({ name, dir: given, force, days, host, dropHost, machine }, context) {
    const dir = authorityFolder(given, context.terminal);
    const changes = {
      hosts: hostsOfFlag("host", host, context.terminal),
      dropped: hostsOfFlag("drop-host", dropHost, context.terminal),
    };
    const request = { name, ...changes, days: readDays(days), dir, machine, force };
    const { hosts, files } = await issueForNode(request, context.terminal);
    const flags = [...files].map(([option, file]) => `--${option} ${shellWord(file)}`);
    context.output.document({ name, hosts, flags }, () => `${flags.join(" \\\n")}\n`);
    if (machine !== undefined && existsSync(join(machine, CONFIGURATION_FILE))) {
      context.terminal.error(
        `note: with its ${CONFIGURATION_FILE}, the node needs none of these flags: copy the .pem files in ${machine} over its own`,
      );
    } else if (machine === undefined && existsSync(join(dir, PLAN_FILE))) {
      context.terminal.error(
        `note: the node's folder was not changed; \`quorate init --update --dir ${shellWord(join(dir, ".."))}\` renews the certificates in all folders`,
      );
    }
  },
});
