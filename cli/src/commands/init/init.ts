import { join } from "node:path";
import { adjacentAddresses } from "../../cluster/node-addresses.ts";
import { defineCommand } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { hostsOfFlag } from "../cert/hosts.ts";
import { dropHostOption } from "../cert/kept-hosts.ts";
import { writeAddedNodes, writeNewCluster } from "./cluster-folders.ts";
import { ADMIN_FOLDER } from "./layout.ts";
import {
  stepsForAddedNodes,
  stepsForNewCluster,
  stepsForRemovedNodes,
  stepsForSuccessor,
  stepsForUpdate,
} from "./next-steps.ts";
import { type PlannedNode, parseNodes } from "./planned-nodes.ts";
import { removeNodes } from "./removed-nodes.ts";
import { updateFolders } from "./updated-folders.ts";

/** `quorate init NAME=HOST…`: writes the files of a secure cluster, and keeps them up to date. */
export const init = defineCommand({
  name: "init",
  summary: "Prepare a secure cluster: a folder for each node, and one for you",
  details:
    "A node's folder has its certificates and a configuration with TLS on every port and authentication. It works wherever it is copied. The folder admin has the CAs' keys and the administrator's context. The command contacts nothing, keeps your own options in the configurations, and prints the next steps.",
  local: "prints",
  positionals: {
    nodes: {
      describe:
        "NAME=HOST for each node, which then uses the ports 7400 to 7402. With NAME=HOST:PORT, peers use PORT, clients the port below, and HTTP the port above. With --update, only the nodes that move; with --remove, only the names",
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
    host: {
      type: "string",
      multiple: true,
      value: "HOST",
      describe:
        "A further name for the certificates, such as a load balancer's; repeatable. Nodes that are added later get it too",
    },
    dropHost: dropHostOption,
    add: { type: "boolean", describe: "Write folders for further nodes of the cluster in --dir" },
    update: {
      type: "boolean",
      describe:
        "Renew the certificates in all nodes' folders, and write the current members and addresses into their configurations",
    },
    remove: {
      type: "boolean",
      describe:
        "Delete the folders of former members, revoke their certificates, and take them out of the context",
    },
    from: {
      type: "string",
      value: "FOLDER",
      completes: "file",
      describe:
        "Give the new cluster the CAs, names and options of the one in this directory, so that its clients need no new files",
    },
  },
  examples: [
    [
      "quorate init n1=10.0.0.1 n2=10.0.0.2 n3=10.0.0.3",
      "Write n1, n2, n3 and admin in the directory cluster",
    ],
    ["quorate init n4=q4.example.com --add", "Write the folder of a fourth node"],
    [
      "quorate init --update --host quorate.example.com",
      "Renew all certificates, and add a load balancer's name",
    ],
    ["quorate init n2=10.0.0.9 --update", "Give n2 another address"],
    ["quorate init n4 --remove", "Forget n4, after `quorate member remove n4`"],
  ],
  async run(
    { nodes: words, dir, backupDir, host, dropHost, add, update, remove, from },
    { terminal, output },
  ) {
    checkCombination({ add, update, remove, from, host, dropHost, backupDir }, words);
    const admin = join(dir, ADMIN_FOLDER);
    if (remove) {
      const removed = words.flatMap((word) => word.split(",")).filter((name) => name !== "");
      await removeNodes(dir, removed, terminal);
      output.document({ admin, removed }, () => stepsForRemovedNodes(dir, removed));
      return;
    }
    const hosts = hostsOfFlag("host", host, terminal);
    const request = { dir, nodes: parseNodes(words), hosts, backupDir, terminal };
    const report = (nodes: readonly PlannedNode[], steps: string): void => {
      const written = nodes.map((node) => ({
        ...node,
        clientEndpoint: adjacentAddresses(node.peerAddress).client,
        folder: join(dir, node.name),
      }));
      output.document({ admin, nodes: written }, () => steps);
    };
    if (update) {
      const updated = await updateFolders(request, hostsOfFlag("drop-host", dropHost, terminal));
      report(updated, stepsForUpdate(request, updated));
    } else if (add) {
      await writeAddedNodes(request);
      report(request.nodes, stepsForAddedNodes(request));
    } else {
      await writeNewCluster(request, from);
      report(
        request.nodes,
        from === undefined ? stepsForNewCluster(request) : stepsForSuccessor(request, from),
      );
    }
  },
});

/** The options that not every form of the command takes. */
interface Choices {
  readonly add: boolean;
  readonly update: boolean;
  readonly remove: boolean;
  readonly from: string | undefined;
  readonly host: readonly string[] | undefined;
  readonly dropHost: readonly string[] | undefined;
  readonly backupDir: string | undefined;
}

/** @throws CommandFailure (usage). */
function checkCombination(choices: Choices, nodes: readonly string[]): void {
  const { add, update, remove, from, host, dropHost, backupDir } = choices;
  const invalid = (message: string): CommandFailure => new CommandFailure(exitCode.usage, message);
  if ([add, update, remove, from !== undefined].filter(Boolean).length > 1) {
    throw invalid("init: give only one of --add, --update, --remove and --from");
  }
  if (nodes.length === 0 && !update) {
    throw invalid(
      `init: <nodes> is missing: give ${remove ? "the name of each node" : "NAME=HOST for each node, such as n1=10.0.0.1"}`,
    );
  }
  if (dropHost !== undefined && !update) throw invalid("init: --drop-host needs --update");
  if (remove && (host ?? backupDir) !== undefined)
    throw invalid("init: --remove takes neither --host nor --backup-dir");
  if (backupDir !== undefined && !backupDir.startsWith("/")) {
    throw invalid(
      `--backup-dir: "${backupDir}" is used on the nodes, so it must be an absolute path such as /mnt/backups`,
    );
  }
}
