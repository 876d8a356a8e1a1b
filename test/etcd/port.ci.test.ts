import { once } from "node:events";
import { type ClientHttp2Session, connect, type OutgoingHttpHeaders } from "node:http2";
import { request as https, type RequestOptions } from "node:https";
import { buffer, text } from "node:stream/consumers";
import { connect as openTls } from "node:tls";
import { afterAll, beforeAll, expect, it } from "vitest";
import { CertificateFolder } from "../cluster/certificate-folder.ts";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { eventually } from "../eventually.ts";
import { unusedPort } from "../free-ports.ts";

let certificates: CertificateFolder;
let cluster: LocalCluster;
let tls: { host: string; port: number; ca: string | Buffer; cert: string | Buffer; key: string | Buffer };
let session: ClientHttp2Session;

beforeAll(async () => {
  certificates = await CertificateFolder.make(["n1"], ["ann"]);
  const port = await unusedPort();
  const host = "127.0.0.1";
  const flags = [...certificates.flagsOf("n1"), "--etcd-listen", `${host}:${port}`];
  cluster = await LocalCluster.start({ nodes: 1, flags, tls: certificates.clientTls("ann") });
  const read = (file: string) => certificates.read(file);
  tls = { host, port, ca: read("ca.crt"), cert: read("client-ann.crt"), key: read("client-ann.key") };
  await eventually(
    () =>
      byHttp1({ path: "/version" }).then(
        () => true,
        () => false,
      ),
    "the etcd port to open",
  );
  // Offer both HTTP/2 and HTTP/1.1, like curl and gRPC clients that share their TLS settings with an HTTP
  // client.
  const createConnection = () => openTls({ ...tls, ALPNProtocols: ["h2", "http/1.1"] });
  session = connect(`https://${host}:${port}`, { createConnection });
});

afterAll(async () => {
  session?.destroy();
  await cluster?.[Symbol.asyncDispose]();
  certificates?.[Symbol.dispose]();
});

const post = (path: string, body: string | Buffer, headers: OutgoingHttpHeaders = {}) =>
  session.request({ ":method": "POST", ":path": path, ...headers }).end(body);

it("serves gRPC and its health service to a client that offers both HTTP/2 and HTTP/1.1", async () => {
  const headers = { "content-type": "application/grpc", te: "trailers" };
  const response = await buffer(post("/grpc.health.v1.Health/Check", Buffer.alloc(5), headers));
  // A message of two bytes, whose first field is SERVING.
  expect([...response]).toEqual([0, 0, 0, 0, 2, 8, 1]);
});

it("serves the JSON gateway on the same connection as gRPC", async () => {
  expect(JSON.parse(await text(session.request({ ":path": "/health" })))).toMatchObject({ health: "true" });
  const key = btoa("/k");
  const watch = post("/v3/watch", JSON.stringify({ create_request: { key } })).setEncoding("utf8");
  const lines = watch[Symbol.asyncIterator]();
  expect((await lines.next()).value).toContain('"created":true');
  await text(post("/v3/kv/put", JSON.stringify({ key })));
  expect((await lines.next()).value).toContain('"events"');
  watch.close();
  expect(await text(post("/v3/kv/range", "{}"))).toContain("etcdserver: key is not provided");
});

it("sends a large range as JSON over HTTP/2", async () => {
  const value = Buffer.alloc(1_000_000).toString("base64");
  for (let at = 0; at < 9; at += 1)
    await text(post("/v3/kv/put", JSON.stringify({ key: btoa(`/l/${at}`), value })));
  const range = await text(
    post("/v3/kv/range", JSON.stringify({ key: btoa("/l/"), range_end: btoa("/l0") })),
  );
  expect(JSON.parse(range).kvs).toHaveLength(9);
});

it("responds to a snapshot request without a body", async () => {
  expect(await text(post("/v3/maintenance/snapshot", ""))).toContain('"blob"');
});

async function byHttp1(options: RequestOptions) {
  const [response] = await once(https({ ...tls, agent: false, ...options }).end(), "response");
  return { headers: response.headers, body: await text(response) };
}

it("keeps an idle HTTP/1.1 connection for an hour", async () => {
  const { headers } = await byHttp1({ path: "/version", headers: { connection: "keep-alive" } });
  expect(headers["keep-alive"]).toBe("timeout=3600");
});

it("reports a version that etcd's Go client 3.7 does not reject as old", async () => {
  const { body } = await byHttp1({ path: "/version" });
  expect(JSON.parse(body)).toEqual({ etcdserver: "3.7.1", etcdcluster: "3.7.0", storage: "3.7.0" });
});

it("says that WebSocket is not supported", async () => {
  const { body } = await byHttp1({
    path: "/v3/watch",
    headers: { connection: "Upgrade", upgrade: "websocket" },
  });
  expect(body).toContain("WebSocket is not supported");
});
