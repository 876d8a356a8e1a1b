import { once } from "node:events";
import { type ClientHttp2Session, connect } from "node:http2";
import { create, type MessageInitShape, toBinary } from "@bufbuild/protobuf";
import { expect, it, onTestFinished } from "vitest";
import { type WatchCreateRequestSchema, WatchRequestSchema } from "#proto/etcd";
import { op } from "#sdk";
import { forEach } from "../bench/load/loop.ts";
import { anonymousBytes } from "../bench/systems/usage.ts";
import { EtcdClient } from "../etcd/etcd-client.ts";
import { eventually, sleep } from "../eventually.ts";
import { LocalCluster } from "./local-cluster.ts";

/** The memory limit of each node, and the heap that the Helm chart derives from it. */
const LIMIT_MIB = 512;
const env = { NODE_OPTIONS: "--max-old-space-size=384" };
const SLOW_MS = 300_000;

const READERS = 90;
const CONFIGURATION = new Uint8Array(1_400_000);
const [LARGE_KEYS, LARGE_VALUE] = [300, new Uint8Array(100_000)];
const [FAST_WATCHERS, SLOW_WATCHERS] = [16, 2];
const [RESUMED_WATCHES, REVISIONS] = [10_000, 30_000];

const numbers = (count: number): number[] => [...Array(count).keys()];

/** A watch on a connection of its own, which only counts the bytes of its responses. */
async function countingWatch(endpoint: string, value: MessageInitShape<typeof WatchCreateRequestSchema>) {
  const request = create(WatchRequestSchema, { requestUnion: { case: "createRequest", value } });
  const body = toBinary(WatchRequestSchema, request);
  const head = Buffer.alloc(5);
  head.writeUInt32BE(body.length, 1);
  const session: ClientHttp2Session = connect(`http://${endpoint}`).on("error", () => undefined);
  onTestFinished(() => session.destroy());
  const stream = session.request({
    ":method": "POST",
    ":path": "/etcdserverpb.Watch/Watch",
    "content-type": "application/grpc",
  });
  const watch = { stream, bytes: 0 };
  stream.on("error", () => undefined).write(Buffer.concat([head, body]));
  stream.on("data", ({ length }: Buffer) => {
    watch.bytes += length;
  });
  await once(stream, "data");
  return watch;
}

async function readAndStayIdle(cluster: LocalCluster): Promise<void> {
  await forEach(numbers(READERS), 10, async (at) => {
    const reader = await cluster.connect({ requestTimeoutMs: SLOW_MS });
    onTestFinished(() => reader.close());
    await reader.txn({ then: [op.put(`/readers/${at}`, ""), op.get("/configuration")] });
  });
}

async function watchLargeDelete(cluster: LocalCluster): Promise<void> {
  await using client = await cluster.connect({ requestTimeoutMs: SLOW_MS });
  await forEach(numbers(LARGE_KEYS), 4, (at) => client.put(`/large/${at}`, LARGE_VALUE));
  const request = { key: Buffer.from("/large/"), rangeEnd: Buffer.from("/large0"), prevKv: true };
  const watches = await Promise.all(
    numbers(SLOW_WATCHERS + FAST_WATCHERS).map(() => countingWatch(cluster.etcdEndpoint(0), request)),
  );
  const [slow, fast] = [watches.slice(0, SLOW_WATCHERS), watches.slice(SLOW_WATCHERS)];
  const hasAll = ({ bytes }: { bytes: number }): boolean => bytes > LARGE_KEYS * LARGE_VALUE.length;
  for (const { stream } of slow) stream.pause();
  await client.delete("/large", { recursive: true });
  await eventually(() => fast.every(hasAll), "the fast watchers to receive the delete", SLOW_MS);
  for (const { stream } of slow) stream.resume();
  const isServed = (watch: (typeof slow)[number]): boolean => hasAll(watch) || watch.stream.closed;
  await eventually(() => slow.every(isServed), "the slow watchers to be served or closed", SLOW_MS);
}

async function resumeAfterRestart(cluster: LocalCluster): Promise<void> {
  await using client = await cluster.connect({ requestTimeoutMs: SLOW_MS });
  const { revision } = await client.put("/before", "");
  await forEach(numbers(REVISIONS), 200, (at) => client.put(`/other/${at % 100}`, ""));
  await forEach(numbers(RESUMED_WATCHES), 200, (at) => client.put(`/watched/${at}`, ""));
  await cluster.shutDown(0);
  cluster.launch(0);
  await eventually(async () => (await cluster.tryStatus(0)) !== undefined, "the node to start", SLOW_MS);
  const etcd = new EtcdClient(cluster.etcdEndpoint(0));
  onTestFinished(() => etcd.close());
  await etcd.call("range", { key: Buffer.from("/before") }, SLOW_MS);
  const call = etcd.watch();
  for (const at of numbers(RESUMED_WATCHES)) {
    const value = { key: Buffer.from(`/watched/${at}`), startRevision: BigInt(revision + at) };
    call.send({ case: "createRequest", value });
  }
  const responses = await call.until(({ length }) => length >= 2 * RESUMED_WATCHES);
  call.end();
  expect(responses.flatMap(({ events }) => events)).toHaveLength(RESUMED_WATCHES);
}

it("a client takes locks without a failure while others read and watch a lot on small nodes", async () => {
  await using cluster = await LocalCluster.start({ etcd: true, env, defaultTimeouts: true });
  let peakMib = 0;
  const sampling = setInterval(() => {
    for (const index of numbers(cluster.size)) {
      try {
        peakMib = Math.max(peakMib, anonymousBytes(cluster.node(index).pid ?? 0) / 2 ** 20 || 0);
      } catch {
        // The node is being restarted.
      }
    }
  }, 25);
  onTestFinished(() => clearInterval(sampling));
  await using client = await cluster.connect();
  await client.put("/configuration", CONFIGURATION);
  await client.put("/counter", "0".repeat(2_000));
  let isOver = false;
  let locks = 0;
  const locking = async (): Promise<void> => {
    for (; !isOver; await sleep(20)) {
      await using lock = await client.lock("/locks/counter");
      await client.put("/counter", String(++locks).padStart(2_000), { fence: lock, returnPrevious: true });
    }
  };
  const disturbing = async (): Promise<void> => {
    try {
      await readAndStayIdle(cluster);
      await watchLargeDelete(cluster);
      await resumeAfterRestart(cluster);
    } finally {
      isOver = true;
    }
  };
  await Promise.all([locking(), disturbing()]);
  console.log(`${locks} locks; the largest node had ${Math.round(peakMib)} MiB`);
  expect(locks).toBeGreaterThan(0);
  expect(peakMib).toBeLessThan(LIMIT_MIB);
  const { retainedResultBytes } = await client.report();
  expect(retainedResultBytes).toBeLessThan(CONFIGURATION.length);
});
