import { nodeFlags } from "#common/node-flags";
import { commandOf } from "../../built-checkout.ts";
import { CLI, root } from "../../cli/cli-run.ts";

/** The name, data directory and `host:port` addresses of a node. */
export interface Place {
  readonly name: string;
  readonly dir: string;
  /** Address of the node's etcd API. */
  readonly etcd: string;
  readonly peer: string;
  readonly client: string;
  readonly http: string;
}

/** How a node creates or joins its cluster. */
export type Origin =
  | { readonly kind: "founded"; readonly founders: readonly Place[] }
  | { readonly kind: "joined"; readonly member: Place }
  | { readonly kind: "restored" };

/** The command lines of Quorate or etcd. Nothing else differs between them in the storage benchmark. */
export interface Product {
  readonly serve: (node: Place, origin: Origin) => string[];
  readonly addLearner: (member: Place, learner: Place) => string[];
  readonly backUp: (node: Place, file: string) => string[];
  readonly restore: (file: string, node: Place) => string[];
  /** The file that holds the values, relative to the data directory. */
  readonly database: string;
}

/** Storage quota for both systems, larger than any benchmarked store. */
const SPACE_BYTES = String(64 * 1024 ** 3);
/**
 * etcd keeps this many log entries in memory. Its default of 100,000 would bias the comparison towards
 * Quorate.
 */
const ETCD_SNAPSHOT_COUNT = "10000";

const cli = (...args: string[]): string[] => [process.execPath, CLI, ...args];
const members = (nodes: readonly Place[], scheme = ""): string =>
  nodes.map(({ name, peer }) => `${name}=${scheme}${peer}`).join(",");

export const quorate: Product = {
  serve: (node, origin) => [
    ...[process.execPath, ...nodeFlags(process.env), commandOf(root, "quorate-server")],
    ...["--name", node.name, "--data-dir", node.dir],
    ...["--etcd-listen", node.etcd, "--peer-listen", node.peer, "--client-listen", node.client],
    ...["--http-listen", node.http, "--space-bytes-max", SPACE_BYTES, "--log-level", "warn"],
    ...(origin.kind === "founded" ? ["--initial-cluster", members(origin.founders)] : []),
    ...(origin.kind === "joined" ? ["--join", origin.member.client] : []),
  ],
  addLearner: ({ client }, { name, peer }) => cli("member", "add", name, peer, "--endpoints", client),
  backUp: ({ client }, file) => cli("snapshot", "save", file, "--endpoints", client),
  restore: (file, { dir, name, peer }) =>
    cli("snapshot", "restore", file, "--to", dir, "--name", name, "--peer-address", peer),
  database: "state.db",
};

const etcdIdentity = (node: Place, cluster: readonly Place[]): string[] => [
  ...["--name", node.name, "--data-dir", node.dir, "--initial-advertise-peer-urls", `http://${node.peer}`],
  ...["--initial-cluster", members(cluster, "http://")],
];

export const etcd: Product = {
  serve: (node, origin) => [
    "etcd",
    ...(origin.kind === "joined"
      ? [...etcdIdentity(node, [origin.member, node]), "--initial-cluster-state", "existing"]
      : etcdIdentity(node, origin.kind === "founded" ? origin.founders : [node])),
    ...["--listen-client-urls", `http://${node.etcd}`, "--advertise-client-urls", `http://${node.etcd}`],
    ...["--listen-peer-urls", `http://${node.peer}`, "--log-level", "error"],
    ...["--quota-backend-bytes", SPACE_BYTES, "--snapshot-count", ETCD_SNAPSHOT_COUNT],
  ],
  addLearner: (member, { name, peer }) => [
    ...["etcdctl", "--endpoints", member.etcd],
    ...["member", "add", name, "--learner", "--peer-urls", `http://${peer}`],
  ],
  backUp: (node, file) => ["etcdctl", "--endpoints", node.etcd, "snapshot", "save", file],
  restore: (file, node) => ["etcdutl", "snapshot", "restore", file, ...etcdIdentity(node, [node])],
  database: "member/snap/db",
};
