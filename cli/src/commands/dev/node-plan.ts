import { readdirSync } from "node:fs";
import { resolve } from "node:path";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { count } from "../../output/quantity.ts";

/** A port that a node will listen on, and its purpose. */
export interface PlannedPort {
  readonly purpose: "clients" | "peers" | "http" | "etcd";
  readonly port: number;
}

/** One node of a local cluster. */
export interface NodePlan {
  /** The node's name: n1, n2 and so on. */
  readonly name: string;
  /** The endpoint for clients. */
  readonly endpoint: string;
  /** The endpoint for etcd clients, if enabled. */
  readonly etcdEndpoint: string | undefined;
  readonly ports: readonly PlannedPort[];
  /** The server's command line. */
  readonly flags: readonly string[];
  /** The path of the node's log file. */
  readonly logPath: string;
}

/** The configuration of a local cluster. */
export interface ClusterPlan {
  readonly dataDir: string;
  /** Whether the nodes keep their data in memory only. */
  readonly inMemory: boolean;
  readonly nodes: readonly NodePlan[];
}

/** The address all nodes of a local cluster listen on, unreachable from other machines. */
export const localHost = "127.0.0.1";
/** Distance between the ports of one node and the next. */
const PORT_STRIDE = 10;
const PORT_MAX = 65_535;

/**
 * Plans a local cluster. Node k (zero-based) uses `port` + 10·k as its client port. The next ports are for
 * peers, HTTP and, if `etcd` is set, the etcd API.
 *
 * @throws CommandFailure (usage) when a port would be out of range.
 */
export function planCluster(request: {
  readonly nodes: number;
  readonly port: number;
  readonly dataDir: string;
  readonly inMemory?: boolean;
  /** Whether to serve the etcd API too. */
  readonly etcd?: boolean;
}): ClusterPlan {
  const highest = request.port + PORT_STRIDE * (request.nodes - 1) + (request.etcd ? 3 : 2);
  if (highest > PORT_MAX) {
    throw new CommandFailure(
      exitCode.usage,
      `--port ${request.port}: the last node would need port ${highest}`,
    );
  }
  const dataDir = resolve(request.dataDir);
  const indexes = Array.from({ length: request.nodes }, (_, k) => k);
  const name = (k: number): string => `n${k + 1}`;
  const base = (k: number): number => request.port + PORT_STRIDE * k;
  const initialCluster = indexes.map((k) => `${name(k)}=${localHost}:${base(k) + 1}`).join(",");
  const nodes = indexes.map((k): NodePlan => {
    const address = (offset: number): string => `${localHost}:${base(k) + offset}`;
    return {
      name: name(k),
      endpoint: address(0),
      etcdEndpoint: request.etcd ? address(3) : undefined,
      ports: [
        { purpose: "clients", port: base(k) },
        { purpose: "peers", port: base(k) + 1 },
        { purpose: "http", port: base(k) + 2 },
        ...(request.etcd ? [{ purpose: "etcd", port: base(k) + 3 } as const] : []),
      ],
      flags: [
        ["--name", name(k)],
        ["--data-dir", resolve(dataDir, name(k))],
        ["--initial-cluster", initialCluster],
        ["--client-listen", address(0)],
        ["--peer-listen", address(1)],
        ["--http-listen", address(2)],
        ...(request.etcd ? [["--etcd-listen", address(3)]] : []),
      ].flat(),
      logPath: resolve(dataDir, `${name(k)}.log`),
    };
  });
  return { dataDir, inMemory: request.inMemory ?? false, nodes };
}

/**
 * Checks that a data directory is new or belongs to a cluster of this size. Starting only some of the nodes
 * could leave the cluster without a quorum.
 *
 * @throws CommandFailure (usage) when it holds a different number of nodes.
 */
export function checkDataDir(
  { dataDir, nodes }: ClusterPlan,
  call = (option: string): string => option,
): void {
  let held: number;
  try {
    held = readdirSync(dataDir, { withFileTypes: true }).filter(
      (item) => item.isDirectory() && /^n\d+$/.test(item.name),
    ).length;
  } catch {
    return;
  }
  if (held === 0 || held === nodes.length) return;
  throw new CommandFailure(
    exitCode.usage,
    `${dataDir} holds a cluster of ${count(held, "node")}: start it with ${call(`--nodes ${held}`)}, or choose another --data-dir`,
  );
}
