import { randomInt } from "node:crypto";
import { parseArgs } from "node:util";
import { Etcd3 } from "etcd3";
import { connect, type Quorate } from "#sdk";
import { CertificateFolder, type ClientTls } from "../cluster/certificate-folder.ts";
import { PeerProxy } from "../cluster/peer-proxy.ts";
import { eventually, sleep } from "../eventually.ts";
import { QuorateSystem } from "./systems/quorate.ts";
import { residentBytes } from "./systems/usage.ts";

const USAGE = `npm run bench -- leak [--minutes 60]
Runs three nodes with mutual TLS, revoked certificates and a constant amount of data, while connections,
sessions, leases, locks and watches of both APIs come and go. Fails if a node's live heap or resident memory
grows in the second half.`;

const MIB = 1024 * 1024;
/** The live heap rises and falls by 6 MiB every two minutes. Fewer samples can miss its low points. */
const SAMPLES = 240;
const KEYS = 1_000;
const PUTS_PER_CLIENT = 20;
/** Milliseconds between two clients of each kind. */
const PAUSE_MS = 600;
/** Allowed growth from the third quarter to the fourth. In an hour, 1 MiB is about 250 bytes per client. */
const GROWTH_MIB_MAX = { heap: 1, resident: 5 };
/** Makes a node log its live heap, including buffers, on SIGWINCH. */
const PROBE = `process.on("SIGWINCH", () => {
  gc(); gc();
  const { heapUsed, external } = process.memoryUsage();
  console.error("live heap", heapUsed + external);
})`;

type Sample = Record<keyof typeof GROWTH_MIB_MAX, number>;

/** Checks that the memory of the nodes stays level while clients come and go. */
export async function benchLeak(args: string[]): Promise<void> {
  const { values } = parseArgs({
    args,
    options: { minutes: { type: "string", default: "60" }, help: { type: "boolean", default: false } },
  });
  if (values.help) {
    process.stdout.write(`${USAGE}\n`);
    return;
  }
  const minutes = Number(values.minutes);
  if (!(minutes > 0)) throw new Error("--minutes must be a positive number");
  using certificates = await CertificateFolder.make(["n1", "n2", "n3", "former"], ["bench"]);
  // Nodes read the certificates of their connections only if a list revokes something. This fills both lists.
  await certificates.run("revoke", "former");
  const tls = certificates.clientTls("bench");
  await using system = await QuorateSystem.start({
    etcd: true,
    tls,
    // The history is data too, and must be full well before the second half.
    flags: (name) => [...certificates.flagsOf(name), "--history-revisions-kept", "5000"],
    env: { NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(PROBE)}` },
  });
  const clients = { started: 0, failed: 0 };
  const samples: Sample[][] = [];
  const loads = [closingClient, vanishingClient, etcdClient].map(async (run) => {
    while (samples.length < SAMPLES) {
      const finished = run(system, tls, clients.started++).catch((error) => {
        clients.failed++;
        process.stderr.write(`${run.name}: ${error}\n`);
      });
      await Promise.all([finished, sleep(PAUSE_MS)]);
    }
  });
  process.stdout.write("clients, then the live heap and the resident memory of each node in MiB\n");
  while (samples.length < SAMPLES) {
    await sleep((minutes * 60_000) / SAMPLES);
    const sample = await Promise.all(system.pids.map((pid, node) => measure(system, pid, node)));
    samples.push(sample);
    const cells = sample.map(({ heap, resident }) => `${heap.toFixed(1)} ${resident.toFixed(0)}`);
    process.stdout.write(`${[clients.started, ...cells].join("\t")}\n`);
  }
  await Promise.all(loads);
  process.stdout.write(`${clients.failed} of ${clients.started} clients failed\n`);
  if (!reportGrowth(samples)) throw new Error("the memory of a node grew in the second half");
  if (clients.failed > clients.started / 100) throw new Error("too many clients failed");
}

async function measure({ cluster }: QuorateSystem, pid: number, node: number): Promise<Sample> {
  const resident = residentBytes(pid) / MIB;
  const logged = () => [...cluster.log(node).matchAll(/^live heap (\d+)$/gm)];
  const { length } = logged();
  cluster.signal(node, "SIGWINCH");
  await eventually(async () => logged().length > length, "a node to log its live heap");
  return { heap: Number(logged().at(-1)?.[1]) / MIB, resident };
}

/**
 * Prints the low points of the last two quarters, and returns whether they are level. Between low points,
 * caches fill and empty.
 */
function reportGrowth(samples: readonly (readonly Sample[])[]): boolean {
  let isLevel = true;
  for (const kind of ["heap", "resident"] as const) {
    for (const node of samples[0]?.keys() ?? []) {
      const half = samples.slice(SAMPLES / 2).map((sample) => sample[node]?.[kind] ?? Number.NaN);
      const [third, fourth] = [Math.min(...half.slice(0, SAMPLES / 4)), Math.min(...half.slice(SAMPLES / 4))];
      process.stdout.write(`n${node + 1} ${kind}: ${third.toFixed(1)}, then ${fourth.toFixed(1)} MiB\n`);
      isLevel &&= fourth - third <= GROWTH_MIB_MAX[kind];
    }
  }
  return isLevel;
}

/** Uses unique names, and leaves a lock, a waiter, a key and a watch to the session's end. */
async function work(client: Quorate, id: number): Promise<void> {
  const own = `/bench/clients/${id}`;
  const { revision } = await client.put(`${own}/key`, "x", { lease: "session" });
  await client.watch(own, { recursive: true, fromRevision: revision })[Symbol.asyncIterator]().next();
  await client.lock(`${own}/lock`);
  client.lock(`${own}/lock`).catch(() => undefined);
  const shared = await client.lock("/bench/lock");
  await Promise.all(
    Array.from({ length: PUTS_PER_CLIENT }, (_, index) =>
      client.put(`/bench/keys/${(id * PUTS_PER_CLIENT + index) % KEYS}`, "v".repeat(index ? 256 : 4_096)),
    ),
  );
  await shared.release();
  await client.list(own);
}

async function closingClient({ endpoints }: QuorateSystem, tls: ClientTls, id: number): Promise<void> {
  await using client = await connect(endpoints, { tls });
  await work(client, id);
}

/** Loses its connection, so that its session expires. */
async function vanishingClient({ cluster }: QuorateSystem, tls: ClientTls, id: number): Promise<void> {
  const proxy = await PeerProxy.start(cluster.node(randomInt(cluster.size)).clientPort);
  let client: Quorate | undefined;
  try {
    client = await connect(`127.0.0.1:${proxy.port}`, { tls, followLeader: false });
    await work(client, id);
  } finally {
    proxy[Symbol.dispose]();
    void client?.close();
  }
}

/** Leaves its lease to expire. */
async function etcdClient({ cluster }: QuorateSystem, tls: ClientTls, id: number): Promise<void> {
  const client = new Etcd3({
    hosts: `https://localhost:${cluster.node(randomInt(cluster.size)).etcdPort}`,
    credentials: { rootCertificate: tls.ca, certChain: tls.cert, privateKey: tls.key },
  });
  const own = `/bench/clients/${id}/`;
  try {
    const watcher = await client.watch().prefix(own).create();
    const lease = client.lease(10, { autoKeepAlive: false });
    await lease.put(`${own}key`).value("x");
    await lease.keepaliveOnce();
    await client.getAll().prefix(own);
    await watcher.cancel();
  } finally {
    client.close();
  }
}
