import { existsSync } from "node:fs";
import { join } from "node:path";
import { shellWord } from "@quorate/common/shell-word";
import { defineCommand } from "../../command.js";
import { CONFIGURATION_FILE } from "../init/layout.js";
import { certificateOptions, readCertificate, readDays } from "./files.js";
import { readHosts } from "./hosts.js";
import { issueForNode, NODE_DAYS } from "./node-certificates.js";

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
    host: {
      type: "string",
      multiple: true,
      value: "HOST",
      describe:
        "A host name or address of the node, besides its own name and localhost; repeatable. By default, a new certificate keeps the names of the old one",
    },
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
  ],
  async run({ name, dir, force, days, host = hostsOf(join(dir, `${name}.crt`)), machine }, context) {
    const given = readHosts(host);
    for (const word of given.others) {
      context.terminal.error(
        `quorate: --host: "${word}" is neither a host name nor an IP address, and is ignored`,
      );
    }
    const request = { name, hosts: given.hosts, days: readDays(days), dir, machine, force };
    const { hosts, files } = await issueForNode(request, context.terminal);
    const flags = [...files].map(([option, file]) => `--${option} ${shellWord(file)}`);
    context.output.document({ name, hosts, flags }, () => `${flags.join(" \\\n")}\n`);
    if (machine !== undefined && existsSync(join(machine, CONFIGURATION_FILE))) {
      context.terminal.error(
        `note: with its ${CONFIGURATION_FILE}, the node needs none of these flags: copy the .pem files in ${machine} over its own`,
      );
    }
  },
});

/**
 * Returns the host names and addresses in a certificate file, or an empty list if the file does not exist.
 */
function hostsOf(file: string): string[] {
  if (!existsSync(file)) return [];
  const names = readCertificate(file).subjectAltName?.split(", ") ?? [];
  return (
    names
      .map((each) => each.replace(/^(DNS|IP Address):/, ""))
      // Names with special characters, such as commas, are JSON-encoded.
      .map((each) => (each.startsWith('"') ? String(JSON.parse(each)) : each).toLowerCase())
      .filter((each) => each !== "0:0:0:0:0:0:0:1")
  );
}
