import { randomBytes } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { status } from "@grpc/grpc-js";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { RangeRequest_SortOrder as Order, RangeRequest_SortTarget as Target } from "#proto/etcd";
import { cli } from "../cli/cli-run.ts";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { eventually } from "../eventually.ts";
import { EtcdClient } from "./etcd-client.ts";

/** Timeout for a call that transfers tens of megabytes. */
const SLOW_MS = 120_000;

const bytes = (text: string): Uint8Array => Buffer.from(text);
const textOf = (key: Uint8Array): string => Buffer.from(key).toString();
const prefix = (path: string) => ({ key: bytes(`${path}/`), rangeEnd: bytes(`${path}0`) });
const puts = (keys: readonly string[]) =>
  keys.map((key) => ({ request: { case: "requestPut", value: { key: bytes(key) } } }) as const);
const numbered = (path: string, count: number): string[] =>
  Array.from({ length: count }, (_, at) => `${path}/${String(at).padStart(5, "0")}`);

describe("a node with large ranges", () => {
  const value = randomBytes(1_000_000);
  const large = numbered("/large", 70);
  const many = numbered("/many", 5_000);
  let cluster: LocalCluster;
  let etcd: EtcdClient;

  beforeAll(async () => {
    cluster = await LocalCluster.start({ nodes: 1, etcd: true });
    etcd = new EtcdClient(cluster.etcdEndpoint(0));
    for (const key of large) await etcd.call("put", { key: bytes(key), value });
    for (let at = 0; at < many.length; at += 125)
      await etcd.call("txn", { success: puts(many.slice(at, at + 125)) });
  });

  afterAll(async () => {
    etcd?.close();
    await cluster?.[Symbol.asyncDispose]();
  });

  it("Range returns more than 64 MiB, even at a past revision whose keys were since deleted", async () => {
    const now = await etcd.call("range", { ...prefix("/large"), limit: 10_000n }, SLOW_MS);
    expect(now.kvs.map(({ key }) => textOf(key))).toEqual(large);
    expect(now.kvs.every((kv) => value.equals(kv.value))).toBe(true);
    await etcd.call("deleteRange", prefix("/large"));
    const past = await etcd.call(
      "range",
      { ...prefix("/large"), revision: now.header?.revision ?? 0n },
      SLOW_MS,
    );
    expect(past.kvs.filter((kv) => value.equals(kv.value))).toHaveLength(large.length);
    const body = JSON.stringify({
      key: btoa("/large/"),
      range_end: btoa("/large0"),
      limit: 10,
      revision: Number(now.header?.revision),
    });
    const json = await fetch(`http://${cluster.etcdEndpoint(0)}/v3/kv/range`, { method: "POST", body });
    expect(await json.json()).toMatchObject({ more: true, count: "70", kvs: { length: 10 } });
  });

  it("a watch receives a large revision in one response, between its other events", async () => {
    const keys = numbered("/watched", 12);
    for (const key of keys) await etcd.call("put", { key: bytes(key), value });
    const watches = [etcd.watch(), etcd.watch()];
    for (const watch of watches) {
      watch.send({ case: "createRequest", value: { ...prefix("/watched"), prevKv: true } });
      await watch.until(({ length }) => length === 1);
    }
    await etcd.call("put", { key: bytes("/watched/00000"), value });
    await etcd.call("deleteRange", prefix("/watched"));
    await etcd.call("put", { key: bytes("/watched/after") });
    for (const watch of watches) {
      const responses = await watch.until(({ length }) => length === 4);
      watch.end();
      expect(responses.map(({ events }) => events.length)).toEqual([0, 1, keys.length, 1]);
      expect(responses[2]?.events.every(({ prevKv }) => prevKv && value.equals(prevKv.value))).toBe(true);
    }
  });

  it("a watch from a negative revision is cancelled with a reason", async () => {
    const watch = etcd.watch();
    watch.send({ case: "createRequest", value: { key: bytes("/a"), startRevision: -1n } });
    expect(await watch.until(({ length }) => length === 1)).toMatchObject([
      { created: true, canceled: true, cancelReason: expect.stringContaining("has been compacted") },
    ]);
    watch.end();
  });

  it.each([
    [{ sortOrder: Order.ASCEND }, many.slice(0, 3)],
    [{ sortOrder: Order.DESCEND }, many.slice(-3).reverse()],
    [{ sortOrder: Order.DESCEND, sortTarget: Target.MOD }, many.slice(-125, -122)],
    [{ sortOrder: Order.ASCEND, sortTarget: Target.CREATE }, many.slice(0, 3)],
  ])("Range applies its limit after sorting all keys: %j", async (order, keys) => {
    const { kvs, more, count } = await etcd.call("range", { ...prefix("/many"), limit: 3n, ...order });
    expect({ keys: kvs.map(({ key }) => textOf(key)), more, count }).toEqual({
      keys,
      more: true,
      count: 5_000n,
    });
  });

  it("Range applies its limit after filtering", async () => {
    const [last] = (await etcd.call("range", { key: bytes("/many/04999") })).kvs;
    const request = { ...prefix("/many"), minModRevision: last?.modRevision ?? 0n };
    expect(await etcd.call("range", { ...request, limit: 124n })).toMatchObject({
      more: true,
      kvs: { length: 124 },
    });
    expect(await etcd.call("range", { ...request, limit: 125n })).toMatchObject({
      more: false,
      count: 5_000n,
    });
  });

  it.each([
    prefix("/many"),
    { ...prefix("/many"), limit: 4_500n, keysOnly: true },
    { ...prefix("/many"), countOnly: true },
    { key: bytes("/many/00001") },
    prefix("/none"),
  ])("the chunks of RangeStream combine to the same response as Range: %#", async (request) => {
    const chunks = await etcd.rangeStream(request);
    expect({ ...chunks.at(-1), kvs: chunks.flatMap(({ kvs }) => kvs) }).toEqual(
      await etcd.call("range", request),
    );
    for (const chunk of chunks.slice(0, -1))
      expect([chunk.header, chunk.count, chunk.more]).toEqual([undefined, 0n, false]);
  });

  it("RangeStream rejects a sorted range, as etcd does", async () => {
    const sorted = etcd.rangeStream({ ...prefix("/many"), sortOrder: Order.DESCEND });
    await expect(sorted).rejects.toMatchObject({ code: status.UNIMPLEMENTED });
  });

  it("accepts more than 10,000 watches on a stream", async () => {
    const { header } = await etcd.call("range", { key: bytes("/w") });
    const watch = etcd.watch();
    const value = { key: bytes("/w"), startRevision: header?.revision };
    for (let at = 0; at < 10_050; at += 1) watch.send({ case: "createRequest", value: value as never });
    const answers = await watch.until(({ length }) => length === 10_050);
    watch.end();
    expect(answers.filter(({ canceled }) => canceled)).toEqual([]);
  });
});

describe("a cluster with raised limits", () => {
  const LARGEST = 10_485_760;
  const valueFlags = ["--value-bytes-max", "10MiB", "--election-timeout-ms", "4000"];
  let cluster: LocalCluster;
  let clients: EtcdClient[];

  beforeAll(async () => {
    const flags = (name: string): string[] => [...valueFlags, "--txn-operations-max", `${name.slice(-1)}200`];
    cluster = await LocalCluster.start({ etcd: true, flags });
    clients = cluster.etcdEndpoints.map((endpoint) => new EtcdClient(endpoint));
  });

  afterAll(async () => {
    for (const client of clients ?? []) client.close();
    await cluster?.[Symbol.asyncDispose]();
  });

  it("applies the same limit to transactions at every node, whatever their own options", async () => {
    const accepts = (client: EtcdClient, count: number): Promise<boolean> =>
      client.call("txn", { failure: puts(numbered("/t", count)) }).then(
        () => true,
        () => false,
      );
    const verdicts = async (client: EtcdClient): Promise<string> =>
      (await Promise.all([200, 1_200, 2_200, 3_200, 3_201].map((count) => accepts(client, count)))).join();
    await eventually(async () => {
      const all = new Set(await Promise.all(clients.map(verdicts)));
      return all.size === 1 && /^true.*false$/.test([...all].join());
    }, "all nodes to apply the leader's limit");
  });

  it("replicates a value of 10 MiB, serves it through both APIs, and restores it", async () => {
    const value = randomBytes(LARGEST);
    await using quorate = await cluster.connect();
    const { revision } = await quorate.put("/big", value, { timeoutMs: SLOW_MS });
    // On a busy machine, a proposal this large may time out.
    const put = async () =>
      (await clients[1]?.call("put", { key: bytes("/big"), value }).catch(() => undefined)) !== undefined;
    await eventually(put, "the etcd API to accept the value");
    for await (const event of quorate.watch("/big", { fromRevision: revision + 1, previous: true })) {
      expect(event.previous?.value.length).toBe(LARGEST);
      break;
    }
    const tooLarge = clients[2]?.call("put", { key: bytes("/big"), value: new Uint8Array(LARGEST + 1) });
    await expect(tooLarge).rejects.toThrow("etcdserver: request is too large");
    const dir = mkdtempSync(join(tmpdir(), "quorate-sizes-"));
    onTestFinished(() => rmSync(dir, { recursive: true }));
    expect(await cli(["backup", "create", join(dir, "all"), "--timeout", "120s"], cluster)).toMatchObject({
      code: 0,
    });
    await using target = await LocalCluster.start({ nodes: 1, flags: valueFlags });
    expect(await cli(["backup", "restore", join(dir, "all"), "--timeout", "120s"], target)).toMatchObject({
      code: 0,
      stderr: "",
    });
    await target.shutDown(0);
    target.launch(0);
    await target.waitForLeader();
    await using restored = await target.connect();
    expect(value.equals((await restored.get("/big", { timeoutMs: SLOW_MS }))?.value ?? Buffer.of())).toBe(
      true,
    );
  });
});
