import { randomBytes } from "node:crypto";
import { connect } from "node:net";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { rawWatcher } from "../cluster/raw-watchers.ts";
import { eventually } from "../eventually.ts";
import { EtcdClient } from "./etcd-client.ts";

const values = [1_000_000, 10, 300_000, 10].map((bytes) => randomBytes(bytes));
const base64 = (value: Uint8Array | string = ""): string => Buffer.from(value).toString("base64");
const areValues = (received: readonly string[]) => received.map((each, at) => each === base64(values[at]));
const all = values.map(() => true);

let cluster: LocalCluster;
let etcd: EtcdClient;

beforeAll(async () => {
  cluster = await LocalCluster.start({ nodes: 1, etcd: true });
  etcd = new EtcdClient(cluster.etcdEndpoint(0));
});

afterAll(async () => {
  etcd.close();
  await cluster[Symbol.asyncDispose]();
});

async function write(key: string): Promise<void> {
  for (const value of values) await etcd.call("put", { key: Buffer.from(key), value });
}

function valuesIn(line: string): string[] {
  const { events = [] }: { events?: { kv: { value: string } }[] } = JSON.parse(line).result;
  return events.map(({ kv }) => kv.value);
}

it("large and small events arrive whole and in order through both gRPC APIs", async () => {
  await using client = await cluster.connect();
  const initial = randomBytes(1_000_000);
  await client.put("/grpc", initial);
  const events = client.watch("/grpc", { initial: true })[Symbol.asyncIterator]();
  const next = async (): Promise<string> => base64((await events.next()).value.entry.value);
  expect((await next()) === base64(initial)).toBe(true);
  const watch = etcd.watch();
  watch.send({ case: "createRequest", value: { key: Buffer.from("/grpc") } });
  await watch.until((responses) => responses.length > 0);
  await write("/grpc");
  expect(areValues([await next(), await next(), await next(), await next()])).toEqual(all);
  const received = () => watch.answers.flatMap((each) => each.events.map(({ kv }) => base64(kv?.value)));
  await watch.until(() => received().length === values.length);
  expect(areValues(received())).toEqual(all);
  watch.end();
});

it("the gateway sends each watch response in one HTTP chunk", async () => {
  const body = JSON.stringify({ create_request: { key: base64("/chunks") } });
  const socket = connect(cluster.node(0).etcdPort, "127.0.0.1").setEncoding("latin1");
  onTestFinished(() => void socket.destroy());
  let text = "";
  socket.on("data", (piece) => {
    text += piece;
  });
  socket.write(`POST /v3/watch HTTP/1.1\r\nHost: node\r\nContent-Length: ${body.length}\r\n\r\n${body}`);
  await eventually(() => text.includes("created"), "the watch");
  await write("/chunks");
  await eventually(() => text.includes(base64(values.at(-1))) && text.endsWith("\r\n"), "the events");
  const chunks = [...text.matchAll(/\r\n([0-9a-f]+)\r\n([^\r]+)/g)];
  for (const [, size, line = ""] of chunks) expect(line.length.toString(16)).toBe(size);
  expect(areValues(chunks.flatMap(([, , line = ""]) => valuesIn(line)))).toEqual(all);
});

it("small events stay behind a large one that a gateway client has not read yet", async () => {
  using watcher = await rawWatcher(cluster, "gateway over HTTP/2", "/lines");
  let text = "";
  watcher.responses.pause().on("data", (piece) => {
    text += piece;
  });
  await write("/lines/a");
  watcher.responses.resume();
  await eventually(() => text.includes(base64(values.at(-1))) && text.endsWith("\n"), "the events");
  expect(areValues(text.trimEnd().split("\n").flatMap(valuesIn))).toEqual(all);
});
