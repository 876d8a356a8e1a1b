import { promises as dns } from "node:dns";
import { once } from "node:events";
import { createServer as createHttp2Server } from "node:http2";
import { connect, createServer } from "node:net";
import { beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { ErrorCode } from "#proto";
import { eventually } from "../../../test/eventually.ts";
import { FakeLink } from "../../test-support/fake-link.ts";
import { scriptedCluster } from "../../test-support/scripted-cluster.ts";
import { steadyClock } from "../../test-support/steady-clock.ts";
import { pause } from "../process/retry.ts";
import { Connection } from "./connection.ts";

steadyClock();
const { startStore, startNode, open } = scriptedCluster();

// Clients then start with the first endpoint.
beforeEach(() => void vi.spyOn(Math, "random").mockReturnValue(0));

it("a session, its lock's watch and small calls use one connection", async () => {
  const node = await startNode();
  const link = await FakeLink.to(node);
  const client = await open(link.endpoint, { followLeader: false });
  await client.lock("/lock");
  await eventually(() => node.watches.count === 1);
  await client.status();
  expect(link.connections).toBe(1);
});

it("the watches of locks use another stream and connection than the application's", async () => {
  const node = await startNode();
  const link = await FakeLink.to(node);
  const client = await open(link.endpoint, { followLeader: false });
  await using _watch = client.watch("/data");
  await eventually(() => node.watches.count === 1);
  await client.lock("/lock");
  await eventually(() => node.watches.count === 2);
  expect([node.watches.opened, link.connections]).toEqual([2, 2]);
});

it.each([0, 1])("a failover needs no handshake, whichever node fails (%i)", async (failed) => {
  const store = await startStore();
  const nodes = [await startNode(store), await startNode(store), await startNode(store)];
  const links = await Promise.all(nodes.map((node) => FakeLink.to(node)));
  const client = await open(links.map(({ endpoint }) => endpoint));
  await using watch = client.watch("/a");
  await eventually(() => nodes[1].watches.count === 1 && links[2].connections === 1);
  await pause(100);
  for (const link of links) link.handshakeMs = 60_000;
  nodes[failed].stop();
  await client.put("/a", "1", { timeoutMs: 2_000 });
  expect(await Promise.race([watch.next(), pause(2_000)])).toMatchObject({ done: false });
});

it("many aborted calls do not end the session's stream", async () => {
  const states = [];
  const node = await startNode();
  const client = await open(node, { sessionTtlMs: 600_000, onStateChange: (state) => states.push(state) });
  // A node allows a thousand resets and 33 more each second, so a busy machine might not reach its limit.
  const resets = new Map();
  const { cancel } = Connection.prototype;
  vi.spyOn(Connection.prototype, "cancel").mockImplementation(function (call) {
    const counted = () => {
      resets.set(this, (resets.get(this) ?? 0) + 1);
      call.cancel();
    };
    cancel.call(this, { cancel: counted });
  });
  const giveUp = async () => {
    const abort = new AbortController();
    const call = client.stat("/", { signal: abort.signal }).catch(() => undefined);
    await new Promise(setImmediate);
    abort.abort();
    await call;
  };
  for (let count = 0; count < 300; count++) await Promise.all([1, 2, 3, 4, 5].map(giveUp));
  await client.put("/a", "1");
  expect(states).toEqual(["connected"]);
  expect(resets.size).toBeGreaterThan(1);
  expect(Math.max(...resets.values())).toBeLessThan(1_000);
});

it.each([false, true])(
  "a flood of events on a slow link costs no lock or call (after a failure: %s)",
  async (hasFailed) => {
    const node = await startNode();
    const link = await FakeLink.to(node);
    const writer = await open(node, { session: false });
    const client = await open(link.endpoint, { followLeader: false, sessionTtlMs: 5_000 });
    const lock = await client.lock("/lock");
    await using _watch = client.watch("/data");
    await eventually(() => node.watches.count === 2);
    if (hasFailed) {
      const creates = node.watches.creates.length;
      node.stop();
      await node.start();
      await eventually(() => node.watches.creates.length >= creates + 2 && client.state === "connected");
    }
    link.downloadBytesPerMs = 150;
    for (let count = 0; count < 20; count++) await writer.put("/data", Buffer.alloc(100_000));
    await client.put("/a", "1", { timeoutMs: hasFailed ? 5_000 : 2_000 });
    await pause(8_000);
    expect(lock.signal.aborted).toBe(false);
  },
);

it("a key's history is not read on the session's connection", async () => {
  const link = await FakeLink.to(await startNode());
  const client = await open(link.endpoint, { followLeader: false });
  await client.history("/a").next();
  expect(link.connections).toBe(2);
});

it("a call does not wait for the events of a watch that has ended", async () => {
  const node = await startNode();
  const link = await FakeLink.to(node);
  const writer = await open(node, { session: false });
  const client = await open(link.endpoint, { followLeader: false, session: false });
  const watch = client.watch("/data");
  await eventually(() => node.watches.count === 1);
  link.downloadBytesPerMs = 150;
  for (let count = 0; count < 20; count++) await writer.put("/data", Buffer.alloc(100_000));
  for await (const _ of watch) break;
  await expect(client.get("/a", { timeoutMs: 3_000 })).resolves.toBeUndefined();
});

it("behind a balancer, a connection on which a mutation has timed out does not get the next", async () => {
  const node = await startNode();
  node.memberEndpoints = ["127.0.0.1:1", "127.0.0.1:2"];
  const link = await FakeLink.to(node);
  const client = await open(link.endpoint, { followLeader: false, session: false });
  await client.members();
  await client.put("/a", "0");
  link.forget();
  await expect(client.put("/a", "1", { timeoutMs: 200 })).rejects.toHaveProperty("code", "OUTCOME_UNKNOWN");
  await expect(client.put("/a", "2")).resolves.toHaveProperty("revision");
});

it("a first mutation passes a proxy whose node has stopped", async () => {
  const proxy = createHttp2Server((_, response) => response.writeHead(502).end());
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void proxy.close());
  const endpoints = [`127.0.0.1:${proxy.address().port}`, (await startNode()).endpoint];
  const client = await open(endpoints, { session: false });
  await expect(client.put("/a", "1")).resolves.toHaveProperty("revision");
});

describe("a name with several addresses", () => {
  /** Returns an endpoint whose second address is `second`'s. The first leads to `firstPort`, if any. */
  async function nameOf(second, firstPort) {
    vi.spyOn(dns, "lookup").mockResolvedValue([{ address: "127.0.0.2" }, { address: "127.0.0.1" }]);
    if (firstPort !== undefined) {
      const relay = createServer((socket) => {
        const upstream = connect(firstPort, "127.0.0.1");
        for (const each of [socket, upstream]) each.on("error", () => undefined);
        socket.pipe(upstream).pipe(socket);
      });
      await once(relay.listen(second.port, "127.0.0.2"), "listening");
      onTestFinished(() => void relay.close());
    }
    return `several.test:${second.port}`;
  }

  describe.each([true, false])("(session: %s)", (session) => {
    it.each(["refuses", "hangs", "has no quorum"])("is served if the first %s", async (fault) => {
      const first = await startNode();
      first.refuseHello = ErrorCode.NO_QUORUM;
      first.onOperation = () => ({ kind: "answer", code: ErrorCode.NO_QUORUM });
      const link = await FakeLink.to(first);
      if (fault === "hangs") link.darken();
      const firstPort = fault === "refuses" ? undefined : Number(link.endpoint.split(":")[1]);
      const endpoint = await nameOf(await startNode(), firstPort);
      const client = await open(endpoint, { session, connectTimeoutMs: 2_000, requestTimeoutMs: 2_000 });
      await expect(client.put("/a", "1")).resolves.toHaveProperty("revision");
    });
  });
});

it("mutations succeed with a timeout of less than two round trips, once their connection has been checked", async () => {
  const link = await FakeLink.to(await startNode(), 200);
  const client = await open(link.endpoint, { session: false, followLeader: false, requestTimeoutMs: 700 });
  for (let count = 0; count < 3; count++) await client.put("/a", "1").catch(() => undefined);
  await expect(client.put("/a", "1")).resolves.toHaveProperty("revision");
});

it("a call that times out during its check leaves a healthy connection in use", async () => {
  const link = await FakeLink.to(await startNode(), 100);
  const client = await open(link.endpoint, { session: false, followLeader: false });
  for (let count = 0; count < 3; count++) {
    await client.put("/a", "1", { timeoutMs: 100 }).catch(() => undefined);
    await pause(1_500);
  }
  expect(link.connections).toBe(1);
});

it("a small call does not wait behind a session's download", async () => {
  const node = await startNode();
  await (await open(node)).put("/large", Buffer.alloc(900_000));
  const link = await FakeLink.to(node);
  const client = await open(link.endpoint, { followLeader: false });
  link.downloadBytesPerMs = 150;
  const download = client.get("/large", { timeoutMs: 60_000 });
  await pause(200);
  await client.members({ timeoutMs: 2_000 });
  await download;
});

it("rejects a put while close() still needs the connections for a registration's session", async () => {
  const client = await open(await startNode(), { session: false });
  await client.register("/api", "10.0.0.1:80");
  const closed = client.close();
  await expect(client.put("/a", "1")).rejects.toMatchObject({ code: "CLOSED" });
  await closed;
});

describe("after a silent node", () => {
  async function clientOfSilentNode(...others) {
    const link = await FakeLink.to(await startNode(others[0].store));
    const client = await open(
      [link, ...others].map(({ endpoint }) => endpoint),
      { session: false },
    );
    await client.get("/a");
    link.darken();
    return client;
  }

  it("a linearizable read is sent only to a node that confirms a quorum", async () => {
    const store = await startStore();
    const others = [await startNode(store), await startNode(store)];
    const client = await clientOfSilentNode(...others);
    const onOperation = vi.fn(() => ({ kind: "serve" }));
    for (const node of others) Object.assign(node, { onOperation, onPing: ErrorCode.NO_QUORUM });
    const read = client.get("/a");
    await eventually(() => others.every(({ pings }) => pings.length > 0));
    expect(onOperation).not.toHaveBeenCalled();
    others[1].onPing = "serve";
    await read;
  });

  it("a node without a quorum still lists the members", async () => {
    const survivor = await startNode();
    const client = await clientOfSilentNode(survivor);
    survivor.onPing = ErrorCode.NO_QUORUM;
    await expect(client.members()).resolves.toEqual([]);
  });
});

it("a client without a session loses only one write to two nodes that lag", async () => {
  const store = await startStore();
  const nodes = [await startNode(store), await startNode(store), await startNode(store)];
  const client = await open(
    nodes.map(({ endpoint }) => endpoint),
    { session: false },
  );
  await client.put("/a", "1");
  for (const node of nodes.slice(0, 2)) {
    node.onPing = ErrorCode.NO_QUORUM;
    node.onOperation = () => ({ kind: "answer", code: ErrorCode.OUTCOME_UNKNOWN, after: pause(2_000) });
  }
  await expect(client.put("/a", "2")).rejects.toHaveProperty("code", "OUTCOME_UNKNOWN");
  await expect(client.put("/a", "3")).resolves.toHaveProperty("revision");
});

it("a holder whose connection breaks does not move its watch to a spare that hangs", async () => {
  const working = await startNode();
  const link = await FakeLink.to(await startNode(working.store));
  const client = await open([working.endpoint, link.endpoint], { sessionTtlMs: 5_000 });
  await client.lock("/lock");
  await pause(5_000);
  expect(link.connections).toBe(1);
  link.darken();
  const creates = working.watches.creates.length;
  working.stop();
  await working.start();
  await pause(3_000);
  expect(working.watches.creates.length).toBeGreaterThan(creates);
});
