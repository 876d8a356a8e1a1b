import { create } from "@bufbuild/protobuf";
import { grpcServiceDefinition, KeepAliveRequestSchema, LeaseService } from "#proto";
import { RangeRequest_SortOrder, RangeRequest_SortTarget } from "#proto/etcd";
import { op, type Quorate } from "#sdk";
import { cliProcess } from "../../cli/cli-run.ts";
import type { LocalCluster } from "../../cluster/local-cluster.ts";
import { EtcdClient } from "../../etcd/etcd-client.ts";
import { eventually, sleep } from "../../eventually.ts";
import { GrpcClient } from "../load/grpc-client.ts";
import type { Store } from "./stores.ts";

/** The context of a measured request: a filled cluster, and a client of it. */
export interface RequestContext {
  readonly cluster: LocalCluster;
  readonly client: Quorate;
}

/** A request to measure, from a client, an operator or a peer. */
export interface MeasuredRequest {
  readonly title: string;
  /** The stores on which to run the request; all by default. */
  readonly stores?: readonly Store[];
  readonly ask: (asked: RequestContext) => Promise<unknown>;
}

const BACK_WITHIN_MS = 300_000;

/** Consumes up to the given number of items. */
async function take(items: AsyncIterable<unknown>, count: number): Promise<void> {
  let taken = 0;
  for await (const _ of items) if (++taken === count) return;
}

async function metrics({ cluster }: RequestContext): Promise<void> {
  for (let index = 0; index < cluster.size; index += 1) {
    await (await fetch(`http://127.0.0.1:${cluster.node(index).httpPort}/metrics`)).text();
  }
}

async function statuses({ cluster, client }: RequestContext): Promise<void> {
  for (const endpoint of cluster.endpoints) {
    await client.status(endpoint);
    await client.report(endpoint);
  }
}

/** Sends a request to the leader through etcd's API. */
async function byEtcd(cluster: LocalCluster, ask: (etcd: EtcdClient) => Promise<unknown>): Promise<void> {
  const etcd = new EtcdClient(cluster.etcdEndpoint(await cluster.waitForLeader()));
  try {
    await ask(etcd);
  } finally {
    etcd.close();
  }
}

/** Builds a request for all keys from `from` to `to`, newest first. */
function newestFirst(from: string, to: string): (etcd: EtcdClient) => Promise<unknown> {
  const { DESCEND: sortOrder } = RangeRequest_SortOrder;
  const range = { key: Buffer.from(from), rangeEnd: Buffer.from(to) };
  return (etcd) => etcd.call("range", { ...range, sortOrder, sortTarget: RangeRequest_SortTarget.MOD });
}

/** Renews the maximum number of leases allowed in one keepalive request. */
async function keepManyAlive({ cluster }: RequestContext): Promise<void> {
  const { keepAlive } = grpcServiceDefinition(LeaseService);
  const direct = new GrpcClient(cluster.endpoints[await cluster.waitForLeader()] ?? "");
  const leaseIds = Array.from({ length: 65_536 }, (_, at) => BigInt(at + 1));
  await direct.call(keepAlive, create(KeepAliveRequestSchema, { leaseIds }));
  direct.close();
}

/** Stops a follower until the others have dropped the entries that it lacks, and starts it again. */
async function snapshot({ cluster, client }: RequestContext): Promise<void> {
  const leader = await cluster.waitForLeader();
  const away = (leader + 1) % cluster.size;
  const { appliedIndex } = await cluster.answer(away);
  await cluster.shutDown(away);
  for (let at = 0; (await cluster.answer(leader)).logFirstIndex <= appliedIndex + 1; at += 1) {
    // Sequential, so that each put is a separate log entry.
    for (let put = 0; put < 50; put += 1) await client.put(`/new/${at}`, "v");
  }
  cluster.launch(away);
  const isBack = async (): Promise<boolean> =>
    ((await cluster.tryStatus(away))?.appliedIndex ?? 0) > appliedIndex;
  await eventually(isBack, "the follower to be back", BACK_WITHIN_MS);
}

/** The largest page that a node returns. */
const PAGE = { limit: 10_000 };

/** All measured requests, in order, with the read-only ones first. */
export const questions: readonly MeasuredRequest[] = [
  { title: "nothing, for five seconds", ask: () => sleep(5_000) },
  { title: "status and report", ask: statuses },
  { title: "/metrics", ask: metrics },
  {
    title: "a list of 10,000 keys",
    stores: ["keys"],
    ask: ({ client }) => client.list("/stored/flat", PAGE),
  },
  {
    title: "ten such lists at once",
    stores: ["keys"],
    ask: ({ client }) => Promise.all(Array.from({ length: 10 }, () => client.list("/stored/flat", PAGE))),
  },
  {
    title: "a list of directories with 500 keys each",
    stores: ["keys"],
    ask: ({ client }) => client.list("/stored/deep", PAGE),
  },
  {
    title: "a list of a directory with 500,000 keys",
    stores: ["keys"],
    ask: ({ client }) => client.list("/stored", PAGE),
  },
  {
    title: "a list in a transaction",
    stores: ["keys"],
    ask: ({ client }) => client.txn({ then: [op.list("/stored/flat", { limit: 1_000 })] }),
  },
  { title: "the size of a subtree", stores: ["keys"], ask: ({ client }) => client.stat("/stored") },
  {
    title: "a quota on it",
    stores: ["keys"],
    ask: ({ client }) => client.quota.set("/stored", { keysMax: 2_000_000 }),
  },
  {
    title: "50,000 keys by a walk",
    stores: ["keys"],
    ask: ({ client }) => take(client.walk("/stored/flat"), 50_000),
  },
  {
    title: "300,000 sorted keys in one answer of etcd's API",
    stores: ["keys"],
    ask: ({ cluster }) => byEtcd(cluster, newestFirst("/stored/flat/1", "/stored/flat/4")),
  },
  {
    title: "55 MiB in one answer of etcd's API",
    stores: ["values"],
    ask: ({ cluster }) => byEtcd(cluster, newestFirst("/stored/10", "/stored/15")),
  },
  {
    title: "all leases by etcd's API",
    stores: ["leases"],
    ask: ({ cluster }) => byEtcd(cluster, (etcd) => etcd.call("leaseLeases", {})),
  },
  { title: "values, four at a time", stores: ["values"], ask: ({ client }) => client.list("/stored", PAGE) },
  {
    title: "a watch that begins with 50,000 keys",
    stores: ["keys"],
    ask: ({ client }) => take(client.watch("/stored/flat", { recursive: true, initial: true }), 50_000),
  },
  {
    title: "a watch that begins with all of them",
    stores: ["values"],
    ask: ({ client }) => take(client.watch("/stored", { recursive: true, initial: true }), 200),
  },
  {
    title: "all leases",
    stores: ["leases", "sessions"],
    ask: ({ client }) => take(client.leases(), 1_000_000),
  },
  { title: "65,536 leases kept alive by one call", stores: ["leases"], ask: keepManyAlive },
  {
    title: "the whole history of the key",
    stores: ["versions"],
    ask: ({ client }) => take(client.history("/stored/key"), 100_000),
  },
  { title: "a watch from 90,000 changes back", stores: ["keys", "versions"], ask: watchFromAfar },
  { title: "a backup", stores: ["keys", "values"], ask: backup },
  { title: "another leader", ask: ({ client }) => client.transferLeadership().then(() => sleep(5_000)) },
  { title: "a snapshot for a follower", ask: snapshot },
  // A store with the maximum number of leases cannot open a session.
  {
    title: "the first change by a user",
    stores: ["keys", "versions", "sessions", "values"],
    ask: changeByUser,
  },
  { title: "the end of a lease with 100,000 keys", stores: ["keys"], ask: endOfLease },
  {
    title: "a delete of 500,000 keys",
    stores: ["keys"],
    ask: ({ cluster }) => asRoot(cluster, (root) => root.delete("/stored/deep", { recursive: true })),
  },
  { title: "a watch from before that delete", stores: ["keys"], ask: watchLastRevision },
];

/** Tokens of the clusters on which authentication was turned on. */
const tokens = new WeakMap<LocalCluster, string>();

/** Sends a request as an administrator, after {@link changeByUser}. */
async function asRoot(cluster: LocalCluster, ask: (root: Quorate) => Promise<unknown>): Promise<void> {
  const token = tokens.get(cluster);
  await using root = await cluster.connect({
    requestTimeoutMs: BACK_WITHIN_MS,
    ...(token === undefined ? {} : { token }),
  });
  await ask(root);
}

async function endOfLease({ cluster }: RequestContext): Promise<void> {
  await asRoot(cluster, async (root) => {
    const lease = await root.lease(60_000);
    for (let from = 0; from < 100_000; from += 1_000) {
      const keys = Array.from({ length: 1_000 }, (_, at) => `/leased/${from + at}`);
      await Promise.all(keys.map((key) => root.put(key, "v", { lease })));
    }
    await lease.revoke();
  });
}

async function watchFromAfar({ client }: RequestContext): Promise<void> {
  const { revision } = await client.status();
  await take(
    client.watch("/stored", { recursive: true, fromRevision: Math.max(1, revision - 90_000) }),
    80_000,
  );
}

async function watchLastRevision({ cluster }: RequestContext): Promise<void> {
  await asRoot(cluster, async (root) => {
    const { revision: fromRevision } = await root.list("/new", { limit: 1 });
    await take(root.watch("/stored/deep", { recursive: true, fromRevision }), 500_000);
  });
}

async function backup({ cluster }: RequestContext): Promise<void> {
  const { code, stderr } = await cliProcess(["backup", "create", `${cluster.dir}/backup`], {
    endpoints: cluster.endpoints,
  });
  if (code !== 0) throw new Error(stderr);
}

/** Enables authentication, with a role that has the maximum number of rules. */
async function changeByUser({ cluster, client }: RequestContext): Promise<void> {
  const { token } = await client.auth.enable("root");
  tokens.set(cluster, token);
  await using root = await cluster.connect({ token });
  const rules = Array.from({ length: 1_000 }, (_, at) => ({
    rights: ["write" as const],
    path: `/new/${at}`,
  }));
  await root.auth.setRole("writers", { rules });
  await root.auth.setUser("ann", ["writers"]);
  const { secret } = await root.auth.createToken("ann");
  await using ann = await cluster.connect({ token: secret });
  await Promise.all(rules.map(({ path }) => ann.put(path, "v")));
}
