import { pino } from "pino";
import { NEWEST_LEVEL } from "#common/feature-levels";
import { eventually } from "../../../test/eventually.ts";
import { readOptions } from "../options/read-options.ts";
import type { CommandBody, Result } from "../state-machine/index.ts";
import type { DataDirectory } from "../storage/data-directory.ts";
import { diskStorage } from "../storage/disk-storage.ts";
import { plainDialling } from "../transport/dialling.ts";
import { establishIdentity, loadIdentity, recordStart, withNewStart } from "./bootstrap/identity.ts";
import type { Failure } from "./failure.ts";
import { Node } from "./node.ts";
import { NodeStartup } from "./node-startup.ts";
import { sessionless } from "./requests/proposals.ts";

const logger = pino({ level: "silent" });

/** Starts a single-node cluster in this process. The caller must stop it. */
export async function startSingleNode(
  directory: DataDirectory,
  fatal: unknown[],
  flags: readonly string[] = [],
  commandFormat = NEWEST_LEVEL,
): Promise<Node> {
  const cluster = ["--data-dir", directory.path, "--name", "n1", "--initial-cluster", "n1=127.0.0.1:1"];
  // Requests expire after a few election timeouts. A single node elects itself at once, whatever the timeout.
  const options = await readOptions([...cluster, "--election-timeout-ms", "60000", ...flags], {});
  const read = await establishIdentity(
    directory,
    loadIdentity(directory, options),
    options,
    logger,
    plainDialling,
  );
  const identity = withNewStart(read);
  const node = Node.open({
    options: {
      ...options,
      identity,
      addressBook: new Map(),
      clientEndpoint: "127.0.0.1:2",
      commandFormat,
    },
    directory,
    storage: diskStorage,
    logger,
    onFatal: (error) => fatal.push(error),
  });
  try {
    recordStart(directory, read, identity);
    await new NodeStartup(node, identity, directory, logger, plainDialling).begin(
      { clusterIds: [], scope: "" },
      (error) => fatal.push(error),
    );
  } catch (error) {
    await node.stop();
    throw error;
  }
  return node;
}

export function submit(node: Node, body: CommandBody): Promise<Result | Failure> {
  return new Promise((resolve) => node.submit(sessionless(body), resolve));
}

/** Resolves once the node is leader and ready to serve requests. */
export async function ready(node: Node): Promise<void> {
  await eventually(() => node.readiness.ready);
}
