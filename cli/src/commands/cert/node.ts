import { existsSync } from "node:fs";
import { join } from "node:path";
import { shellWord } from "@quorate/common/shell-word";
import { defineCommand } from "../../command.js";
import { issue } from "./authority.js";
import { copyTo } from "./copying.js";
import {
  authorities,
  certificateOptions,
  readAuthority,
  readCertificate,
  readDays,
  warnIfOutlived,
  writeIssued,
} from "./files.js";
import { readHosts } from "./hosts.js";
import { revocationListPath } from "./revocation-list.js";

/** `quorate cert node NAME`: issues a node's certificates. */
export const certNode = defineCommand({
  name: "cert node",
  summary: "Create the certificates of a node",
  details:
    "Creates one certificate for client connections and one for peer connections, and prints the flags to start the node with. Nodes reload changed files without a restart.",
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
    days: { type: "string", value: "N", default: "365", describe: "Days until the certificates expire" },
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
    const hosts = [...new Set([name, "localhost", "127.0.0.1", "::1", ...given.hosts])];
    const request = {
      name,
      hosts,
      days: readDays(days),
      uses: ["serverAuth", "clientAuth"] as const,
    };
    const flags: string[] = [];
    const copies = new Map<string, string>();
    for (const [port, suffix] of [
      ["client", ""],
      ["peer", "-peer"],
    ] as const) {
      const authority = port === "client" ? authorities.clients : authorities.peers;
      const issued = await issue(readAuthority(dir, authority), request);
      const { cert, key } = writeIssued(dir, `${name}${suffix}`, issued, force);
      const ca = join(dir, `${authority}.crt`);
      warnIfOutlived(ca, request.days, context.terminal);
      const crl = revocationListPath(dir, authority);
      const files = { cert, key, ca, ...(existsSync(crl) ? { crl } : {}) };
      for (const [kind, file] of Object.entries(files)) {
        const copy = `${port}-${kind}.pem`;
        copies.set(copy, file);
        flags.push(`--${port}-tls-${kind} ${shellWord(machine === undefined ? file : join(machine, copy))}`);
      }
    }
    if (machine !== undefined) copyTo(machine, copies);
    context.output.document({ name, hosts, flags }, () => `${flags.join(" \\\n")}\n`);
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
