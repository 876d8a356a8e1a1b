import { type Logger, pino } from "pino";
import { optionValues } from "../../../server/src/options/option-values.ts";
import type { ServerOptions } from "../../../server/src/options/server-options.ts";
import { servesEtcd } from "../run/etcd-theme.ts";
import type { SimulationOptions } from "../run/options.ts";
import type { Process } from "../world/process.ts";
import type { World } from "../world/world.ts";
import {
  CLIENT_PORT,
  clientAddress,
  DATA_ROOT,
  ETCD_PORT,
  etcdAddress,
  HTTP_PORT,
  type SimulatedNode,
} from "./simulated-node.ts";

/**
 * Minimum free disk space in bytes. A disk with the `lowOnSpace` fault has no free space; every other disk
 * exceeds this minimum.
 */
const DISK_SPACE_MIN_BYTES = 1_000_000;

/** Builds the options for a node's process on a host. `endpoints` are the nodes' current client endpoints. */
export function serverOptions(
  node: SimulatedNode,
  host: string,
  options: SimulationOptions,
  endpoints: readonly string[],
): ServerOptions {
  const { heartbeatMs, electionTimeoutMs, logBytesKept } = options;
  const { historyRevisionsKept, historyKeptMs, spaceBytesMax } = options;
  // Other options have their production defaults.
  const flags = { name: node.name, "log-format": "json", ...options.flags };
  const given = new Map(Object.entries(flags).map(([name, text]) => [name, { text }]));
  return {
    ...optionValues((name) => given.get(name)),
    dataDir: DATA_ROOT,
    initialCluster: node.initialCluster,
    ...(node.joins
      ? {
          initialCluster: [],
          // A joining node gets the endpoints of the current members.
          join: endpoints.filter((endpoint) => endpoint !== clientAddress(node.name)),
        }
      : { join: [] }),
    ...listenAddresses(host, node),
    ...(servesEtcd(options)
      ? { etcdListen: { host, port: ETCD_PORT }, etcdAdvertise: etcdAddress(host) }
      : {}),
    clusterToken: "simulation",
    insecure: true,
    heartbeatMs,
    electionTimeoutMs,
    logEntriesKept: node.logEntriesKept,
    peerFrames: options.peerFrames[Number(node.name.replace(/\D/g, "")) % options.peerFrames.length] ?? "on",
    zone: node.zone,
    leaderPriority: node.leaderPriority,
    autoReplace: options.autoReplace ? "on" : "off",
    clusterScope: options.clusterScope,
    promotion: options.promotion,
    removeDeadAfterMs: options.removeDeadAfterMs,
    historyRevisionsKept,
    historyKeptMs,
    spaceBytesMax,
    diskSpaceMinBytes: DISK_SPACE_MIN_BYTES,
    logBytesKept,
    auditsWithoutUsers: false,
    unsafeSkipReadIndex: false,
    commandFormat: node.version,
  };
}

/** Creates a server logger that writes to the trace. */
export function loggerOf(world: World, process: Process): Logger {
  return pino(
    { level: "info", timestamp: false, base: null, messageKey: "said" },
    {
      write: (line: string) => world.trace.note(world.nowMs, process.host, "log", () => line.trim()),
    },
  );
}

/** The listen addresses of a node on the given host. */
function listenAddresses(
  host: string,
  { peerPort }: SimulatedNode,
): Pick<ServerOptions, "clientListen" | "peerListen" | "httpListen" | "clientAdvertise"> {
  return {
    clientListen: { host, port: CLIENT_PORT },
    peerListen: { host, port: peerPort },
    httpListen: { host, port: HTTP_PORT },
    clientAdvertise: clientAddress(host),
  };
}
