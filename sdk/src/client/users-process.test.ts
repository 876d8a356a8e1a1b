import { getEventListeners } from "node:events";
import { afterEach, beforeEach, expect, it } from "vitest";
import { eventually, eventuallyPasses } from "../../../test/eventually.ts";
import { scriptedCluster } from "../../test-support/scripted-cluster.ts";
import type { ScriptedNode } from "../../test-support/scripted-node.ts";
import { Connections } from "../connection/connections.ts";
import { EndpointPool } from "../endpoints/endpoint-pool.ts";
import { resolveOptions, type StateChange } from "../options/options.ts";
import { Session } from "../session/session.ts";
import { connect } from "./connect.ts";
import type { Quorate } from "./quorate.ts";

const { startNode } = scriptedCluster();

const DAY_MS = 24 * 60 * 60 * 1_000;
let node: ScriptedNode;
const warnings: Error[] = [];
const note = (warning: Error): void => {
  warnings.push(warning);
};
const clients: Quorate[] = [];

beforeEach(async () => {
  process.on("warning", note);
  node = await startNode();
});
afterEach(async () => {
  await Promise.all(clients.splice(0).map((client) => client.close()));
  process.off("warning", note);
  // Warnings are emitted asynchronously.
  await new Promise((resolve) => setImmediate(resolve));
  expect(warnings.splice(0)).toEqual([]);
});

async function open(options: Parameters<typeof connect>[1] = {}): Promise<Quorate> {
  const client = await connect(node.endpoint, options);
  clients.push(client);
  return client;
}

it("emits no listener leak warning when many calls and watches share a signal, including a lock's", async () => {
  const client = await open();
  const plain = await open({ session: false });
  const lock = await client.lock("/lock");
  const numbers = Array.from({ length: 20 }, (_, i) => i);
  await Promise.all(numbers.map((i) => client.put(`/a/${i}`, "1", { signal: lock.signal })));
  await Promise.all(numbers.map((i) => plain.get(`/a/${i}`, { signal: lock.signal })));
  const watches = numbers.flatMap((i) => [
    client.watch(`/a/${i}`, { signal: lock.signal }),
    client.watch(`/a/${i}`, { signal: lock.signal, onCompacted: "relist" }),
  ]);
  const { id } = await client.grantLease(60_000);
  const renewed = numbers.map(() => client.keepLeaseAlive(id, { signal: lock.signal }));
  expect(getEventListeners(lock.signal, "abort")).toHaveLength(1);
  await Promise.all(renewed);
  await Promise.all(watches.map((watch) => watch.return()));
  expect(getEventListeners(lock.signal, "abort")).toHaveLength(0);
});

it("accepts timeouts beyond the maximum timer delay", async () => {
  const [client, other, plain] = [await open(), await open(), await open({ session: false })];
  const lock = await client.lock("/lock");
  const waiting = other.lock("/lock", { timeoutMs: 30 * DAY_MS });
  expect(await plain.get("/none", { timeoutMs: 30 * DAY_MS })).toBeUndefined();
  expect(await plain.get("/none", { timeoutMs: Number.MAX_VALUE })).toBeUndefined();
  expect(await client.get("/none", { timeoutMs: Number.POSITIVE_INFINITY })).toBeUndefined();
  await lock.release();
  await (await waiting).release();
});

it("the caller may reuse a buffer immediately after passing it", async () => {
  const client = await open();
  const buffer = Buffer.from("first");
  const putting = client.put("/a", buffer);
  buffer.fill("x");
  await putting;
  expect((await client.get("/a"))?.text()).toBe("first");
});

it("the caller may modify an options object immediately after passing it", async () => {
  const client = await open();
  const options = { returnPrevious: true, timeoutMs: 5_000 };
  const putting = client.put("/a", "1", options);
  options.timeoutMs = 1;
  options.returnPrevious = false;
  expect((await putting).revision).toBeGreaterThan(0);
});

it("surfaces an exception from a user callback without ending the session", async () => {
  const thrown: unknown[] = [];
  const changes: StateChange[] = [];
  const others = process.listeners("uncaughtException");
  process.removeAllListeners("uncaughtException");
  process.on("uncaughtException", (error) => thrown.push(error));
  try {
    const client = await open({
      onStateChange: (change) => {
        changes.push(change);
        throw new Error(`at ${change}`);
      },
    });
    await client.put("/a", "1");
    node.breakSessions();
    await client.put("/a", "2");
    await client.close();
    expect(changes).toEqual(["connected", "suspended", "resumed", "closed"]);
    expect(thrown.map(String)).toEqual(changes.map((change) => `Error: at ${change}`));
  } finally {
    process.removeAllListeners("uncaughtException");
    for (const listener of others) process.on("uncaughtException", listener);
  }
});

const missing = (): never => {
  throw new Error("no such file");
};

it.each<[string, () => string | Promise<string>]>([
  ["throws", missing],
  ["gives two lines", () => "secret\nother"],
  ["promises two lines", async () => "secret\nother"],
  ["gives nothing", () => JSON.parse("null")],
])("recovers after the token provider temporarily %s", async (_, failing) => {
  let token: () => string | Promise<string> = () => "secret";
  const [client, plain] = [
    await open({ token: () => token() }),
    await open({ token: () => token(), session: false }),
  ];
  const { creates } = node.watches;
  const created = creates.length;
  const watches = [client, plain].map((each) => each.watch("/a", { fromRevision: 1 }));
  const events = watches.map((watch) => watch.next());
  await plain.get("/a");
  await eventually(() => creates.length === created + 2);
  token = failing;
  node.breakSessions();
  node.watches.breakStreams();
  const refused = { code: "UNAVAILABLE", message: expect.stringContaining("options.token: ") };
  await eventuallyPasses(() => expect(plain.get("/a", { timeoutMs: 100 })).rejects.toMatchObject(refused));
  await eventually(() => client.state === "suspended");
  token = () => "secret";
  await client.put("/a", "1");
  expect(await Promise.all(events)).toMatchObject([{ done: false }, { done: false }]);
});

it("an operation that cannot be encoded fails without breaking the stream", async () => {
  const pool = new EndpointPool([node.endpoint], Math.random);
  const session = await Session.open(new Connections(pool), resolveOptions({}), undefined);
  const put = (value: Uint8Array): Promise<string> =>
    session.run(
      {
        case: "put",
        value: {
          $typeName: "quorate.v1.PutRequest",
          path: "/a",
          value,
          leaseId: 0n,
          ttlMs: 0n,
          sequential: false,
          returnPrevious: false,
        },
      },
      ({ case: kind }) => kind,
      {},
    );
  const bytes = new Uint8Array(1);
  const notBytes: Uint8Array = JSON.parse("5");
  const hellos = node.requests.filter(({ hello }) => hello !== undefined).length;
  const [before, bad, after] = await Promise.allSettled([put(bytes), put(notBytes), put(bytes)]);
  expect([before, after].map(({ status }) => status)).toEqual(["fulfilled", "fulfilled"]);
  expect(bad).toMatchObject({ reason: { code: "INVALID_ARGUMENT", outcome: "did-not-happen" } });
  expect(await put(bytes)).toBe("put");
  expect(node.requests.filter(({ hello }) => hello !== undefined)).toHaveLength(hellos);
  expect(session.state).toBe("connected");
  await session.close();
});
