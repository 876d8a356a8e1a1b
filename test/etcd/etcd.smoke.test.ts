import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { connect, type Quorate } from "#sdk";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { eventually, eventuallyPasses } from "../eventually.ts";
import { EtcdClient } from "./etcd-client.ts";

const bytes = (text: string): Uint8Array => Buffer.from(text, "latin1");
const textOf = (value: Uint8Array | undefined): string => Buffer.from(value ?? []).toString("latin1");
const base64 = (text: string): string => Buffer.from(text).toString("base64");

let cluster: LocalCluster;
let quorate: Quorate;
let etcd: EtcdClient;

beforeAll(async () => {
  cluster = await LocalCluster.start({ etcd: true });
  quorate = await connect(cluster.endpoints);
  etcd = new EtcdClient(cluster.etcdEndpoint(0));
});

afterAll(async () => {
  etcd?.close();
  await quorate?.close();
  await cluster?.[Symbol.asyncDispose]();
});

async function post(path: string, body: object): Promise<{ status: number; body: unknown }> {
  const response = await fetch(`http://${cluster.etcdEndpoint(1)}${path}`, {
    method: "POST",
    body: JSON.stringify(body),
  });
  return { status: response.status, body: await response.json() };
}

describe("the API of etcd", () => {
  it("the etcd API and the native API share the same keys", async () => {
    await etcd.call("put", { key: bytes("/app/x"), value: bytes("1") });
    const entry = await quorate.get("/app/x");
    expect(entry?.text()).toBe("1");
    await quorate.put("/app/x", "2");
    const { kvs } = await etcd.call("range", { key: bytes("/app/x") });
    expect(textOf(kvs[0]?.value)).toBe("2");
    expect(kvs[0]?.createRevision).toBe(BigInt(entry?.createRevision ?? 0));
  });

  it("etcd keys that are not valid paths have an escaped name in the native API", async () => {
    for (const key of ["foo", "/app/", "\0\xff"])
      await etcd.call("put", { key: bytes(key), value: bytes("1") });
    expect((await quorate.get("etcd:foo"))?.text()).toBe("1");
    const found: string[] = [];
    for await (const { path } of quorate.walk("etcd:")) found.push(path);
    expect(found).toEqual(expect.arrayContaining(["etcd:%00%ff", "etcd:/app/", "etcd:foo", "/app/x"]));
    for (const options of [{ initial: true }, { initial: true, onCompacted: "relist" }] as const) {
      const watched: string[] = [];
      for await (const event of quorate.watch("etcd:", { recursive: true, ...options })) {
        watched.push(event.path);
        if (watched.length === found.length) await quorate.put("etcd:foo", "2");
        if (watched.length > found.length) break;
      }
      expect(watched).toEqual([...found, "etcd:foo"]);
    }
    const puts = quorate.watch("etcd:", { recursive: true, events: ["put"], onCompacted: "relist" });
    const next = puts.next();
    await eventually(() => puts.revision !== undefined, "the watch to begin");
    await quorate.put("etcd:foo", "3");
    expect((await next).value).toMatchObject({ kind: "put", path: "etcd:foo" });
    await puts.return();
    await quorate.delete("etcd:/app/");
    expect((await etcd.call("range", { key: bytes("/app/") })).count).toBe(0n);
  });

  it("the etcd API cannot access the cluster's internal keys", async () => {
    const { kvs } = await etcd.call("range", { key: bytes("\0"), rangeEnd: bytes("\0"), keysOnly: true });
    expect(kvs.map(({ key }) => textOf(key)).filter((key) => /auth|etcd/.test(key))).toEqual([]);
  });

  it("an etcd watch receives writes made through another node, once and in order", async () => {
    const other = new EtcdClient(cluster.etcdEndpoint(2));
    const watch = other.watch();
    const value = { key: bytes("/w/"), rangeEnd: bytes("/w0"), prevKv: true, progressNotify: true };
    watch.send({ case: "createRequest", value: value as never });
    await watch.until(([created]) => created?.created === true);
    for (let at = 0; at < 20; at += 1)
      await etcd.call("put", { key: bytes("/w/a"), value: bytes(String(at)) });
    const seen = await watch.until((answers) => answers.flatMap(({ events }) => events).length >= 20);
    const events = seen.flatMap((answer) => answer.events);
    expect(events.map(({ kv }) => textOf(kv?.value))).toEqual(
      Array.from({ length: 20 }, (_, at) => String(at)),
    );
    expect(events.map(({ prevKv }) => textOf(prevKv?.value)).slice(1)).toEqual(
      Array.from({ length: 19 }, (_, at) => String(at)),
    );
    watch.send({ case: "progressRequest", value: {} as never });
    const told = await watch.until((answers) => answers.some(({ watchId }) => watchId === -1n));
    expect(told.at(-1)?.header?.revision).toBeGreaterThanOrEqual(events.at(-1)?.kv?.modRevision ?? 0n);
    watch.end();
    other.close();
  });

  it("the JSON gateway is served on the etcd port", async () => {
    expect((await post("/v3/kv/put", { key: base64("/j"), value: base64("1") })).status).toBe(200);
    const { body } = await post("/v3alpha/kv/range", { key: base64("/j") });
    expect(body).toMatchObject({
      kvs: [{ key: base64("/j"), value: base64("1"), version: "1" }],
      count: "1",
    });
    expect(await post("/v3/kv/range", {})).toMatchObject({
      status: 400,
      body: { code: 3, message: "etcdserver: key is not provided", error: "etcdserver: key is not provided" },
    });
    const version = await fetch(`http://${cluster.etcdEndpoint(0)}/version`);
    expect(await version.json()).toMatchObject({ etcdserver: expect.stringMatching(/^\d+\.\d+\.\d+$/) });
  });

  it("the JSON gateway streams a watch as one document per line", async () => {
    const abort = new AbortController();
    const create_request = { key: base64("/js"), start_revision: "1" };
    const response = await fetch(`http://${cluster.etcdEndpoint(0)}/v3/watch`, {
      method: "POST",
      body: JSON.stringify({ create_request }),
      signal: abort.signal,
    });
    await etcd.call("put", { key: bytes("/js"), value: bytes("1") });
    let text = "";
    for await (const chunk of response.body ?? []) {
      text += Buffer.from(chunk).toString();
      if (text.includes("events")) break;
    }
    abort.abort();
    const [created, events] = text
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line));
    expect(created).toMatchObject({ result: { created: true } });
    expect(events).toMatchObject({ result: { events: [{ kv: { key: base64("/js") } }] } });
  });

  it("the etcd member list includes every member's address", async () => {
    const urls = cluster.etcdEndpoints.map((endpoint) => `http://${endpoint}`).sort();
    await eventuallyPasses(async () => {
      const { body } = await post("/v3/cluster/member/list", {});
      expect(body.members.flatMap(({ clientURLs }) => clientURLs ?? []).sort()).toEqual(urls);
    });
  });
});
