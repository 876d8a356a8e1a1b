import { join } from "node:path";
import { type Server, ServerCredentials } from "@grpc/grpc-js";
import { pino } from "pino";
import { NEWEST_LEVEL } from "#common/feature-levels";
import { makeFolder, removeFolder } from "../sdk/testing/src/folder.ts";
import { ClientServices } from "../server/src/client-services.ts";
import { establishIdentity, recordStart, withNewStart } from "../server/src/node/bootstrap/identity.ts";
import type { Failure } from "../server/src/node/failure.ts";
import { Node } from "../server/src/node/node.ts";
import { NodeStartup } from "../server/src/node/node-startup.ts";
import { sessionless } from "../server/src/node/requests/proposals.ts";
import { optionValues } from "../server/src/options/option-values.ts";
import type { CommandBody, Result } from "../server/src/state-machine/index.ts";
import { openDataDirectory } from "../server/src/storage/data-directory.ts";
import { LogStore } from "../server/src/storage/log/log-store.ts";
import { memoryStorage } from "../server/src/storage/memory-storage.ts";
import { plainDialling } from "../server/src/transport/dialling.ts";

export type { CommandBody, Result };

/** Longer than any test, so that the node never ticks. It then expires, times out and compacts nothing. */
const HEARTBEAT_MS = 100_000_000;
/** A segment is filled with zeros when it is created, which takes long at the usual size. */
const SEGMENT_BYTES = 262_144;

const flags = new Map([
  ["name", "n1"],
  ["initial-cluster", "n1=127.0.0.1:1"],
]);
const options = {
  ...optionValues((name) => (flags.has(name) ? { text: flags.get(name) } : undefined)),
  heartbeatMs: HEARTBEAT_MS,
  electionTimeoutMs: 10 * HEARTBEAT_MS,
  slowRequestMs: 0,
};
const storage = {
  ...memoryStorage,
  openLog: ({ logFolder }) => new LogStore(logFolder, { blocks: true, segmentBytes: SEGMENT_BYTES }),
};
const logger = pino({ level: "silent" });

/** The only node of a cluster, in this process. */
export interface MemoryNode {
  readonly node: Node;
  /** The address of its client services. */
  readonly endpoint: string;
  stop(): Promise<void>;
}

/** Starts the server's node and client services, with no port for peers or HTTP. */
export async function startMemoryNode(historyId: string): Promise<MemoryNode> {
  const folder = await makeFolder();
  const directory = openDataDirectory(join(folder, "n1"));
  const stored = await establishIdentity(directory, undefined, options, logger, plainDialling);
  const identity = withNewStart(stored);
  const node = Node.open({
    options: {
      ...options,
      identity,
      addressBook: new Map(),
      clientEndpoint: "",
      commandFormat: NEWEST_LEVEL,
    },
    directory,
    storage,
    logger,
    onFatal,
  });
  recordStart(directory, stored, identity);
  let port = 0;
  const listen = async (server: Server): Promise<void> => {
    port = await bind(server, 0);
  };
  const services = new ClientServices({
    node,
    options,
    logger,
    port: { listen },
    identity: {
      clusterId: identity.clusterId,
      version: "test",
      clientEndpoint: "",
      reported: () => undefined,
      authObstacle: () => undefined,
    },
  });
  await services.listen();
  await new NodeStartup(node, identity, directory, logger, plainDialling).begin(
    { clusterIds: [], scope: "" },
    onFatal,
  );
  while (!node.readiness.ready) await new Promise(setImmediate);
  // A node that ticks proposes these itself.
  const { memberId, name, incarnation } = identity;
  const member = { memberId, name, incarnation, peerAddress: node.peerAddress, clientEndpoint: "" };
  await submit(node, { kind: "member", ...member, format: NEWEST_LEVEL, clusterLevel: NEWEST_LEVEL });
  await submit(node, { kind: "historyId", id: historyId });
  const stop = async (): Promise<void> => {
    services.endHealth();
    await node.stop();
    await services.close();
    await removeFolder(folder);
  };
  return { node, endpoint: `127.0.0.1:${port}`, stop };
}

/** Applies a command, and rejects if it fails. */
export async function submit(node: Node, body: CommandBody): Promise<Result> {
  const result = await new Promise<Result | Failure>((resolve) => node.submit(sessionless(body), resolve));
  if (result.kind !== "error" && result.kind !== "failure") return result;
  throw new Error(`the server rejected the command ${body.kind}: ${JSON.stringify(result)}`);
}

/** Listens on a local port, or on a free one for 0. Resolves with the port. */
export function bind(server: Server, port: number): Promise<number> {
  return new Promise((resolve, reject) => {
    server.bindAsync(`127.0.0.1:${port}`, ServerCredentials.createInsecure(), (error, bound) =>
      error === null ? resolve(bound) : reject(error),
    );
  });
}

/** Fails the run, as an unhandled error. */
function onFatal(error: unknown): never {
  throw error;
}
