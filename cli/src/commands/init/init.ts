import { join } from "node:path";
import { adjacentAddresses } from "../../cluster/node-addresses.js";
import { defineCommand } from "../../command.js";
import { CommandFailure } from "../../errors/command-failure.js";
import { exitCode } from "../../errors/exit-code.js";
import { writeAddedNodes, writeNewCluster } from "./cluster-folders.js";
import { ADMIN_FOLDER } from "./layout.js";
import { stepsForAddedNodes, stepsForNewCluster } from "./next-steps.js";
import { parseNodes } from "./planned-nodes.js";

/** `quorate init NAME=HOST…`: writes the files of a secure cluster. */
export const init = defineCommand({
  name: "init",
  summary: "Prepare a secure cluster: a folder for each node, and one for you",
  details:
    "A node's folder has its certificates and a configuration with TLS on every port, authentication and scheduled backups. It works wherever it is copied. The folder admin has the CAs' keys and the administrator's context. The command contacts nothing, never replaces a folder, and prints the next steps.",
  local: "prints",
  positionals: {
    nodes: {
      describe:
        "NAME=HOST for each node, which then uses the ports 7400 to 7402. With NAME=HOST:PORT, peers use PORT, clients the port below, and HTTP the port above",
      required: true,
      repeated: true,
    },
  },
  options: {
    dir: {
      type: "string",
      value: "FOLDER",
      default: "cluster",
      completes: "file",
      describe: "Directory in which to write the folders",
    },
    backupDir: {
      type: "string",
      value: "FOLDER",
      usual: "backups in each node's data directory",
      describe: "Absolute path on the nodes for scheduled backups, preferably on another machine's disk",
    },
    add: { type: "boolean", describe: "Write folders for further nodes of the cluster in --dir" },
  },
  examples: [
    [
      "quorate init n1=10.0.0.1 n2=10.0.0.2 n3=10.0.0.3",
      "Write n1, n2, n3 and admin in the directory cluster",
    ],
    ["quorate init n4=q4.example.com --add", "Write the folder of a fourth node"],
  ],
  async run({ nodes: words, dir, backupDir, add }, { terminal, output }) {
    const nodes = parseNodes(words);
    if (backupDir !== undefined && !backupDir.startsWith("/")) {
      throw new CommandFailure(
        exitCode.usage,
        `--backup-dir: "${backupDir}" is used on the nodes, so it must be an absolute path such as /mnt/backups`,
      );
    }
    const request = { dir, nodes, backupDir, terminal };
    if (add) await writeAddedNodes(request);
    else await writeNewCluster(request);
    const written = nodes.map((node) => ({
      ...node,
      clientEndpoint: adjacentAddresses(node.peerAddress).client,
      folder: join(dir, node.name),
    }));
    output.document({ admin: join(dir, ADMIN_FOLDER), nodes: written }, () =>
      add ? stepsForAddedNodes(request) : stepsForNewCluster(request),
    );
  },
});
