import { once } from "node:events";
import { constants, createServer } from "node:http2";
import { expect, it, onTestFinished, vi } from "vitest";
import { ErrorCode } from "#proto";
import { eventually } from "../../../test/eventually.ts";
import { FakeLink } from "../../test-support/fake-link.ts";
import { scriptedCluster } from "../../test-support/scripted-cluster.ts";
import { steadyClock } from "../../test-support/steady-clock.ts";
import type { Quorate } from "../client/quorate.ts";
import * as channels from "../endpoints/channel.ts";
import { pause } from "../process/retry.ts";

steadyClock();
const { startNode, open } = scriptedCluster();

const uses: [string, boolean, (client: Quorate) => Promise<unknown>][] = [
  ["session", true, (client) => client.put("/a", "1")],
  ["call", false, (client) => client.put("/a", "1")],
  ["watch", false, (client) => client.watch("/a", { initial: true, progress: true }).next()],
];
/** `AbortSignal.timeout` does not follow the test's clock. */
function abortedAfter(ms) {
  const controller = new AbortController();
  setTimeout(() => controller.abort(), ms);
  return controller.signal;
}
const limits = [
  ["timeout", (timeoutMs) => ({ timeoutMs }), "DEADLINE_EXCEEDED"],
  ["signal", (ms) => ({ signal: abortedAfter(ms) }), "CANCELLED"],
];
const patient = {
  followLeader: false,
  connectTimeoutMs: 20_000,
  requestTimeoutMs: 20_000,
  sessionTtlMs: 60_000,
};

it.each(uses)("a %s dials again when its only connection attempt hangs", async (_, session, use) => {
  const link = await FakeLink.to(await startNode());
  link.darken();
  const used = open(link.endpoint, { ...patient, session }).then(use);
  await eventually(() => link.connections === 1);
  link.forget();
  link.heal();
  await used;
  expect(link.connections).toBe(2);
});

it.each(uses)("a %s waits for a handshake that takes seconds", async (_, session, use) => {
  const link = await FakeLink.to(await startNode());
  link.handshakeMs = 5_000;
  await expect(open(link.endpoint, { ...patient, session }).then(use)).resolves.toBeDefined();
  // Each connection to an only address may reach another node.
  expect(link.connections).toBeLessThanOrEqual(6);
});

it.each(uses)("a %s dials a slow node at intervals that double", async (_, session, use) => {
  const node = await startNode();
  const links = [await FakeLink.to(node), await FakeLink.to(await startNode(node.store))];
  for (const link of links) link.handshakeMs = 5_000;
  const endpoints = links.map(({ endpoint }) => endpoint);
  await expect(open(endpoints, { ...patient, session }).then(use)).resolves.toBeDefined();
  for (const link of links) expect(link.connections).toBeLessThanOrEqual(3);
});

it.each(uses)("a %s keeps dialling an only address that leads to a hung node", async (_, session, use) => {
  const link = await FakeLink.to(await startNode());
  link.darken();
  const startedAtMs = performance.now();
  const used = open(link.endpoint, { ...patient, session }).then(use);
  await eventually(() => link.connections >= 4);
  expect(performance.now() - startedAtMs).toBeLessThan(6_000);
  link.heal();
  await used;
});

it("a busy client dials at a limited rate while its only address has no quorum", async () => {
  const node = await startNode();
  node.onOperation = () => ({ kind: "answer", code: ErrorCode.NO_QUORUM });
  const link = await FakeLink.to(node);
  const client = await open(link.endpoint, {
    ...patient,
    session: false,
    backoff: { baseMs: 50, maxMs: 50 },
  });
  await Promise.allSettled(Array.from({ length: 20 }, () => client.get("/a", { timeoutMs: 2_000 })));
  expect(link.connections).toBeGreaterThan(1);
  expect(link.connections).toBeLessThanOrEqual(6);
});

it("a dial continues for later calls after its call has timed out", async () => {
  const link = await FakeLink.to(await startNode());
  link.handshakeMs = 500;
  const client = await open(link.endpoint, { ...patient, session: false });
  await expect(client.get("/a", { timeoutMs: 50 })).rejects.toThrow("no connection within 50 ms");
  await Promise.all([client.get("/a"), client.get("/b")]);
  expect(link.connections).toBe(1);
});

it.each(limits)("a dial continues for later keepalives after a %s has ended the first", async (_, within) => {
  const node = await startNode();
  const lease = await (await open(node)).lease(60_000);
  const link = await FakeLink.to(node);
  link.handshakeMs = 1_000;
  const client = await open(link.endpoint, { ...patient, session: false });
  await expect(client.keepLeaseAlive(lease.id, within(100))).rejects.toThrow("keepLeaseAlive");
  await pause(2_000);
  await client.keepLeaseAlive(lease.id, { timeoutMs: 900 });
});

it("watches that end before their dials start do not delay the next watch", async () => {
  const client = await open(await startNode(), { ...patient, session: false });
  for (let count = 0; count < 200; count++) await client.watch("/a").return();
  const watch = client.watch("/a", { initial: true, progress: true, unservedTimeoutMs: 2_000 });
  await expect(watch.next()).resolves.toMatchObject({ done: false });
});

it("a put without a session outlasts a long pause of its node, and the connection stays in use", async () => {
  const link = await FakeLink.to(await startNode());
  const client = await open(link.endpoint, { ...patient, session: false });
  await client.get("/a");
  link.darken();
  void pause(15_000).then(() => link.heal());
  await expect(client.put("/a", "1")).resolves.toHaveProperty("revision");
  await client.get("/a");
  expect(link.connections).toBe(1);
});

it("connects directly, ignoring proxy environment variables", async () => {
  const node = await startNode();
  const proxy = await FakeLink.to(node);
  onTestFinished(() => void vi.unstubAllEnvs());
  for (const name of ["grpc_proxy", "https_proxy", "http_proxy"])
    vi.stubEnv(name, `http://${proxy.endpoint}`);
  for (const name of ["no_grpc_proxy", "no_proxy"]) vi.stubEnv(name, "");
  await open(node);
  expect(proxy.connections).toBe(0);
});

it("connect() names a hung endpoint when it times out between two rounds", async () => {
  vi.spyOn(Math, "random").mockReturnValue(0.9);
  const link = await FakeLink.to(await startNode());
  link.darken();
  const opened = open(link.endpoint, { connectTimeoutMs: 1_200, backoff: { baseMs: 5_000, maxMs: 5_000 } });
  await expect(opened).rejects.toThrow(`${link.endpoint}: no connection within 1 s`);
});

it.each([100, 2_000])("close() ends a put that has waited %d ms for a hung node", async (waitedMs) => {
  const link = await FakeLink.to(await startNode());
  const client = await open(link.endpoint, { ...patient, session: false });
  await client.get("/a");
  link.darken();
  const put = client.put("/a", "1").catch((error: unknown) => error);
  await pause(waitedMs);
  await client.close();
  const closedAtMs = performance.now();
  expect(await put).toMatchObject({ code: "OUTCOME_UNKNOWN" });
  expect(performance.now() - closedAtMs).toBeLessThan(6_000);
});

it("rejected hellos leave no listeners on their connection", async () => {
  const warn = vi.spyOn(process, "emitWarning");
  const first = await startNode();
  const second = await startNode(first.store);
  for (const node of [first, second]) node.refuseHello = ErrorCode.NO_QUORUM;
  const opened = open([first.endpoint, second.endpoint], { ...patient, backoff: { baseMs: 5, maxMs: 5 } });
  await eventually(() => first.requests.length > 12);
  first.refuseHello = undefined;
  await opened;
  expect(warn).not.toHaveBeenCalled();
});

it("a put without a session is not sent again if its stream was refused, which a proxy may do late", async () => {
  const server = createServer();
  let streams = 0;
  server.on("stream", (stream, headers) => {
    stream.on("error", () => undefined);
    if (headers[":path"].endsWith("/Ping"))
      return stream.respond({ "grpc-status": "12" }, { endStream: true });
    streams += 1;
    stream.close(constants.NGHTTP2_REFUSED_STREAM);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const client = await open(`127.0.0.1:${server.address().port}`, { ...patient, session: false });
  await expect(client.put("/a", "1")).rejects.toMatchObject({ code: "OUTCOME_UNKNOWN" });
  expect(streams).toBe(1);
});

it("a call that times out at an only address keeps its connection if the node still serves", async () => {
  const node = await startNode();
  const link = await FakeLink.to(node);
  const client = await open(link.endpoint, { ...patient, session: false });
  await client.get("/a");
  node.onOperation = () => ({ kind: "ignore" });
  await expect(client.get("/a", { timeoutMs: 200 })).rejects.toMatchObject({ code: "DEADLINE_EXCEEDED" });
  node.onOperation = () => ({ kind: "serve" });
  await pause(2_000);
  await client.get("/a");
  expect(link.connections).toBe(1);
});

it.each(limits)("a call with a short %s leaves a hung only address", async (_, within, code) => {
  const link = await FakeLink.to(await startNode());
  const client = await open(link.endpoint, { ...patient, session: false });
  await client.get("/a");
  link.forget();
  await expect(client.get("/a", within(200))).rejects.toMatchObject({ code });
  await pause(2_000);
  await client.get("/a", { timeoutMs: 900 });
});

it("calls keep a connection on which the dial and each response are slow", async () => {
  const link = await FakeLink.to(await startNode(), 300);
  link.handshakeMs = 600;
  const client = await open(link.endpoint, { ...patient, session: false });
  for (let call = 0; call < 3; call++) await client.get("/a");
  expect(link.connections).toBeLessThanOrEqual(2);
});

it("a busy client dials a node that is down at a limited rate, and still reports why", async () => {
  const node = await startNode();
  node.stop();
  const dials = vi.spyOn(channels, "openChannel").mock.calls;
  const client = await open(node.endpoint, { ...patient, session: false, backoff: { baseMs: 1, maxMs: 1 } });
  const startedAtMs = performance.now();
  for (let call = 0; call < 10; call++)
    await expect(client.get("/a", { timeoutMs: 200 })).rejects.toThrow("connection refused");
  expect(dials.length).toBeLessThanOrEqual(8 + (performance.now() - startedAtMs) / 50);
  await node.start();
  await client.get("/a", { timeoutMs: 250 });
});
