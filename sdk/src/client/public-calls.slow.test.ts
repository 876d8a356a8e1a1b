// Walks the public API. Each call must have a span, and take `timeoutMs` and `signal`, or be listed with a reason.
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { context, trace } from "@opentelemetry/api";
import { AsyncLocalStorageContextManager } from "@opentelemetry/context-async-hooks";
import { InMemorySpanExporter, SimpleSpanProcessor, TracerProvider } from "@opentelemetry/sdk-trace";
import * as v from "valibot";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { eventually } from "../../../test/eventually.ts";
import { scriptedCluster } from "../../test-support/scripted-cluster.ts";
import { authCalls } from "../auth/arguments.ts";
import { leaseCalls } from "../lease/arguments.ts";
import { untilAborted } from "../process/abort-listeners.ts";
import { barrierCalls } from "../recipes/barriers/arguments.ts";
import { cacheCalls } from "../recipes/cache/arguments.ts";
import { configCalls } from "../recipes/config/arguments.ts";
import { registrationCalls } from "../recipes/discovery/arguments.ts";
import { leadershipCalls } from "../recipes/election/arguments.ts";
import { messageCalls, queueCalls } from "../recipes/queues/arguments.ts";
import { idAllocatorCalls } from "../recipes/stm/arguments.ts";
import { quotaCalls } from "../space/arguments.ts";
import { instrument } from "../telemetry/instrument.ts";
import { clientCalls } from "./arguments.ts";

const { startNode, open } = scriptedCluster();
const spans = new InMemorySpanExporter();

beforeAll(() => {
  const spanProcessors = [new SimpleSpanProcessor({ exporter: spans })];
  trace.setGlobalTracerProvider(new TracerProvider({ spanProcessors }));
  context.setGlobalContextManager(new AsyncLocalStorageContextManager().enable());
});

afterAll(() => {
  trace.disable();
  context.disable();
});

/** Resolves with the object that a call passes to its function, which runs until its signal is aborted. */
function passedBy(call) {
  return new Promise((resolve) => {
    const keep = (object, signal = object.signal) => {
      resolve(object);
      return signal === undefined ? new Promise(() => undefined) : untilAborted(signal);
    };
    call(keep).catch(() => undefined);
  });
}

/** For each public class, how an application gets an object, and the validators of its methods. */
const samples = {
  QuorateClient: [(client) => client, clientCalls],
  AuthClient: [(client) => client.auth, authCalls],
  SpaceClient: [(client) => client.quota, quotaCalls],
  Barrier: [(client, key) => client.barrier(key, 1), barrierCalls],
  Cache: [(client, key) => client.cache(key), cacheCalls],
  CacheIndex: [async (client, key) => (await client.cache(key)).index(() => 1)],
  Config: [(client, key) => client.config(key, { limit: v.optional(v.number()) }), configCalls],
  DiscoveredService: [(client, key) => client.discover(key)],
  Entry: [(client, key) => client.put(key, "1").then(() => client.get(key))],
  FencedWrites: [async (client, key) => client.fenced(await client.lock(key)), clientCalls],
  IdAllocator: [(client, key) => client.ids(key), idAllocatorCalls],
  Leadership: [(client, key) => client.campaign(key, "a"), leadershipCalls],
  Lease: [(client) => client.lease(60_000), leaseCalls],
  Lock: [(client, key) => client.lock(key)],
  LockManager: [(client, key) => client.lockManager(key)],
  Message: [
    (client, key) =>
      client
        .queue(key)
        .send("1")
        .then(() => client.queue(key).receive()),
    messageCalls,
  ],
  MessageQueue: [(client, key) => client.queue(key), queueCalls],
  MultiLock: [(client, key) => client.lockAll([`${key}/a`, `${key}/b`])],
  Partition: [(client, key) => passedBy((keep) => client.partitions(key, 1, (stop, own) => keep(own, stop)))],
  PartitionWorker: [(client, key) => client.partitions(key, 1, untilAborted)],
  Permit: [(client, key) => client.semaphore(key, 1)],
  Registration: [(client, key) => client.register(key, "a:1"), registrationCalls],
  Transaction: [(client) => passedBy((keep) => client.transact(keep))],
  WebLock: [(client, key) => passedBy((keep) => client.lockManager(key).request("a", keep))],
};

/** The calls that run until they are stopped. The last two have a span for each run of their function. */
const endless = ["watch", "observe", "runWhileLocked", "runWhileLeading", "everyCron", "consume"];

/** The other calls without `timeoutMs` and `signal`, by the reason. */
const withoutOptions = {
  "gives something up, which must not be cancelled":
    /\.(close|release|resign)$|^(Registration|PartitionWorker)\.leave$/,
  "has those of its transaction": /^Transaction\./,
  "follows the Web Locks standard": /^LockManager\./,
};

function methodsOf(object) {
  const names = new Set();
  for (let at = object; at !== Object.prototype; at = Object.getPrototypeOf(at)) {
    for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(at))) {
      if (typeof value === "function" && name !== "constructor" && name !== "toJSON") names.add(name);
    }
  }
  return [...names];
}

/** Arguments of which each method accepts some. A method that rejects the first one still needs a span. */
const argumentLists = [
  [Symbol("invalid")],
  [],
  ["/a"],
  [1],
  ["/a", "1"],
  [() => undefined],
  [{ key: "/a", token: 1 }],
];

/** The methods that accept none of them. They are all local. */
const withOtherArguments = ["DiscoveredService.reportFailure", "Transaction.add", "Config.diff"];

/** Calls a method, and waits until the call has ended. Returns false if the method is local. */
async function tryCall(object, method, name) {
  for (const given of argumentLists) {
    let result: unknown;
    try {
      result = object[method](...given);
    } catch {
      continue;
    }
    if (result instanceof Promise) await result.catch(() => undefined);
    else if (result?.[Symbol.asyncIterator] === undefined) return false;
    else if (endless.includes(method)) await result.return();
    else await Array.fromAsync(result).catch(() => undefined);
    return true;
  }
  expect(withOtherArguments).toContain(name);
  return false;
}

it("has a sample of every class that the package exports", () => {
  const source = join(import.meta.dirname, "..");
  const exported = new Set(readFileSync(join(source, "index.ts"), "utf8").match(/\w+/g));
  const classes = globSync(join(source, "**/*.ts"))
    .flatMap((file) => [
      ...readFileSync(file, "utf8").matchAll(/^export class (\w+)\b(?! extends errorClass)/gm),
    ])
    .map(([, name]) => name)
    .filter((name) => exported.has(name) && name !== "QuorateError");
  expect(classes.length).toBeGreaterThan(15);
  expect(Object.keys(samples)).toEqual(expect.arrayContaining(classes));
});

it.each(Object.entries(samples))(
  "each call of %s has a span and the options",
  async (type, [create, table]) => {
    const client = instrument(await open((await startNode()).endpoint));
    const first = await create(client, "/first");
    expect(first.constructor.name).toBe(type);
    const methods = methodsOf(first).toSorted(
      (one, other) => Number(one === "close") - Number(other === "close"),
    );
    for (const method of methods) {
      const name = `${type}.${method}`;
      const object = await create(client, `/${method}`);
      spans.reset();
      const isCall = await tryCall(object, method, name);
      const traced = spans.getFinishedSpans().filter((span) => span.name.split(".").at(-1) === method);
      expect.soft(traced.length > 0, `${name} has a span`).toBe(isCall && !endless.includes(method));
      if (!isCall || Object.values(withoutOptions).some((pattern) => pattern.test(name))) continue;
      const options = Object.keys(table?.[method]?.parameters.at(-1)?.reader.readers ?? {});
      expect.soft(options, name).toContain("signal");
      expect.soft(options.includes("timeoutMs"), `${name} takes timeoutMs`).toBe(!endless.includes(method));
    }
  },
);

it("each run of a job has a span, and so has the release at the end of a block", async () => {
  const client = instrument(await open((await startNode()).endpoint));
  const hasSpan = (wanted) => spans.getFinishedSpans().some(({ name }) => name === wanted);
  spans.reset();
  await (await client.lock("/lock"))[Symbol.asyncDispose]();
  expect(hasSpan("lock.release")).toBe(true);
  const job = client.everyCron("/job", "* * * * * *", () => undefined);
  await eventually(() => hasSpan("everyCron"));
  await client.close();
  await job;
});

it("a call without an end says how to limit its time", async () => {
  const client = await open((await startNode()).endpoint);
  expect(() => client.watch("/a", { timeoutMs: 1 })).toThrow("pass `signal: AbortSignal.timeout(ms)`");
});

describe("while no node responds", () => {
  const schemas = { limit: v.optional(v.number()) };
  const calls = {
    cache: ({ client }, options) => client.cache("/a", options),
    config: ({ client }, options) => client.config("/a", schemas, options),
    discover: ({ client }, options) => client.discover("/a", options),
    proclaim: ({ leadership }, options) => leadership.proclaim("b", options),
    update: ({ registration }, options) => registration.update({ load: 1 }, options),
  };

  it.each(Object.entries(calls))("%s ends at its timeout or its signal", async (name, call) => {
    const node = await startNode();
    const client = await open(node.endpoint, { requestTimeoutMs: 600_000, sessionTtlMs: 600_000 });
    const leadership = await client.campaign("/leader", "a");
    const objects = { client, leadership, registration: await client.register("/service", "a:1") };
    node.stop();
    const patient = name in clientCalls ? { unservedTimeoutMs: 600_000 } : {};
    await expect(call(objects, { ...patient, timeoutMs: 50 })).rejects.toMatchObject({
      code: expect.stringMatching(/^(DEADLINE_EXCEEDED|UNAVAILABLE|OUTCOME_UNKNOWN)$/),
    });
    await expect(call(objects, { signal: AbortSignal.abort() })).rejects.toMatchObject({ code: "CANCELLED" });
    await node.start();
  });

  it("a reader uses its fallback at the timeout, which does not end a reader that is open", async () => {
    const node = await startNode();
    const client = await open(node.endpoint);
    await client.put("/config/limit", "1");
    const { snapshot } = await client.config("/config", schemas);
    node.stop();
    const options = { fallback: snapshot, timeoutMs: 50, unservedTimeoutMs: 600_000 };
    const config = await client.config("/config", schemas, options);
    expect([config.documents.limit, config.stale]).toEqual([1, true]);
    await node.start();
    await eventually(() => !config.stale);
  });
});
