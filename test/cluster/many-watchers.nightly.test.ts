import { readFileSync } from "node:fs";
import { describe, expect, it, onTestFinished } from "vitest";
import { EtcdClient } from "../etcd/etcd-client.ts";
import { eventually, sleep, WAIT_TIMEOUT_MS } from "../eventually.ts";
import { LocalCluster } from "./local-cluster.ts";
import { type RawWatcher, rawWatcher, transports } from "./raw-watchers.ts";

const MB = 1_000_000;
/** The documented time for which a client may leave a response unread. */
const STALLED_MS = 60_000;

describe.runIf(process.platform === "linux")("a node with 512 MiB", () => {
  it.each(transports)(
    "delivers ten puts of 1 MB to 1,000 watchers, and grants locks: %s",
    async (transport) => {
      await using cluster = await LocalCluster.start({ nodes: 1, etcd: true, defaultTimeouts: true });
      await using client = await cluster.connect({
        requestTimeoutMs: WAIT_TIMEOUT_MS,
        sessionTtlMs: WAIT_TIMEOUT_MS,
      });
      const watchers: RawWatcher[] = [];
      onTestFinished(() => {
        for (const watcher of watchers) watcher[Symbol.dispose]();
      });
      for (let at = 0; at < 1_000; at++) watchers.push(await rawWatcher(cluster, transport, "/config"));
      for (let at = 0; at < 10; at++) await client.put("/config/a", Buffer.alloc(MB, at));
      const expectedBytes = 10 * MB * (transport.startsWith("gateway") ? 4 / 3 : 1);
      while (watchers.some(({ bytes }) => bytes < expectedBytes))
        await (await client.lock("/lock")).release();
      const status = readFileSync(`/proc/${cluster.node(0).pid}/status`, "utf8");
      expect(Number(/VmHWM:\s+(\d+)/.exec(status)?.[1]) / 1_024).toBeLessThan(512);
    },
  );
});

it("paused watchers delay no small response, and lose their streams and memory, unlike slow ones", async () => {
  await using cluster = await LocalCluster.start({ nodes: 1, etcd: true, defaultTimeouts: true });
  await using client = await cluster.connect({ requestTimeoutMs: WAIT_TIMEOUT_MS });
  const etcd = new EtcdClient(cluster.etcdEndpoint(0));
  const fill = async (path: string, count: number, bytes: number): Promise<void> => {
    for (let at = 0; at < count; at++) await client.put(`${path}/${at}`, Buffer.alloc(bytes));
  };
  await fill("/paused", 25, MB);
  await fill("/slow", 14, MB);
  await fill("/small", 2_100, 1);
  await fill("/large", 20, MB);
  const watch = (path: string) =>
    Promise.all(transports.map((each) => rawWatcher(cluster, each, path, true)));
  const [paused, slow, small] = await Promise.all([watch("/paused"), watch("/slow"), watch("/small")]);
  for (const { responses } of [...paused, ...slow]) responses.pause();
  // 100 kB/s, so that one response takes longer than the timeout.
  const reading = setInterval(() => {
    for (const { responses } of slow) responses.read(10_000);
  }, 100);
  onTestFinished(() => {
    clearInterval(reading);
    etcd.close();
    for (const watcher of [...paused, ...slow, ...small]) watcher[Symbol.dispose]();
  });
  await client.delete("/slow", { recursive: true });
  await client.delete("/paused", { recursive: true });
  await eventually(
    () => paused.every(({ responses }) => responses.readableLength > 0),
    "the large responses",
  );
  const timeout = sleep(1.25 * STALLED_MS);

  const range = (path: string, timeoutMs: number) =>
    etcd.call("range", { key: Buffer.from(`${path}/`), rangeEnd: Buffer.from(`${path}0`) }, timeoutMs);
  const promptMs = STALLED_MS / 2;
  expect((await range("/small", promptMs)).kvs).toHaveLength(2_100);
  await client.delete("/small", { recursive: true });
  await eventually(() => small.every(({ bytes }) => bytes > 2_100 * 20), "the small responses", promptMs);

  await timeout;
  expect((await range("/large", promptMs)).kvs).toHaveLength(20);
  for (const { responses } of [...paused, ...slow]) responses.resume();
  await eventually(() => paused.every(({ responses }) => responses.destroyed), "the end of the streams");
  await eventually(() => slow.every(({ bytes }) => bytes > 14 * MB), "the slow watchers' events");
  expect(slow.filter(({ responses }) => responses.destroyed)).toHaveLength(0);
});

it("a watcher keeps its stream while its backlog is below the limit, however slowly it reads", async () => {
  await using cluster = await LocalCluster.start({ nodes: 1, etcd: true, defaultTimeouts: true });
  await using client = await cluster.connect({ requestTimeoutMs: WAIT_TIMEOUT_MS });
  const watchers = await Promise.all(transports.map((each) => rawWatcher(cluster, each, "/a")));
  onTestFinished(() => {
    for (const watcher of watchers) watcher[Symbol.dispose]();
  });
  for (const { responses } of watchers) responses.pause();
  for (let at = 0; at < 40; at++) await client.put(`/a/${at}`, Buffer.alloc(MB / 10));
  await sleep(1.1 * STALLED_MS);
  for (const { responses } of watchers) responses.resume();
  await eventually(() => watchers.every(({ bytes }) => bytes > 4 * MB), "the events");
  expect(watchers.filter(({ responses }) => responses.destroyed)).toHaveLength(0);
});
