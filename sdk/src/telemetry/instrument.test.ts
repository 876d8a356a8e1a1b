import { context, metrics, SpanStatusCode, trace } from "@opentelemetry/api";
import { AsyncLocalStorageContextManager } from "@opentelemetry/context-async-hooks";
import {
  AggregationTemporality,
  InMemoryMetricExporter,
  MeterProvider,
  PeriodicExportingMetricReader,
} from "@opentelemetry/sdk-metrics";
import { InMemorySpanExporter, SimpleSpanProcessor, TracerProvider } from "@opentelemetry/sdk-trace";
import { afterEach, beforeEach, expect, it } from "vitest";
import { eventually } from "../../../test/eventually.ts";
import { scriptedCluster } from "../../test-support/scripted-cluster.ts";
import type { ScriptedNode } from "../../test-support/scripted-node.ts";
import { connect } from "../client/connect.ts";
import type { Quorate } from "../client/quorate.ts";
import { untilAborted } from "../process/abort-listeners.ts";
import { instrument } from "./instrument.ts";

const { startNode } = scriptedCluster();

const spans = new InMemorySpanExporter();
const exported = new InMemoryMetricExporter(AggregationTemporality.CUMULATIVE);
const reader = new PeriodicExportingMetricReader({ exporter: exported, exportIntervalMillis: 3_600_000 });
const meters = new MeterProvider({ readers: [reader] });
let node: ScriptedNode;
let client: Quorate;

beforeEach(async () => {
  trace.setGlobalTracerProvider(
    new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter: spans })] }),
  );
  metrics.setGlobalMeterProvider(meters);
  node = await startNode();
  client = instrument(await connect(node.endpoint));
});

afterEach(async () => {
  await client.close();
  spans.reset();
  trace.disable();
  metrics.disable();
  context.disable();
});

it("records a span for each call with its path and outcome, but never its value", async () => {
  expect(instrument(client)).toBe(client);
  await client.put("/a", "secret");
  await expect(client.put("/a", "secret", { ifModRevision: 7 })).rejects.toThrow();
  await client.transact((tx) => tx.get("/a"));
  await client.watch("/a").return();
  const told = spans.getFinishedSpans();
  expect(told.map(({ name, status }) => [name, status.code])).toEqual([
    ["put", SpanStatusCode.UNSET],
    ["put", SpanStatusCode.ERROR],
    ["tx.get", SpanStatusCode.UNSET],
    ["transact", SpanStatusCode.UNSET],
  ]);
  expect(told[1]?.attributes).toEqual({
    "db.system.name": "quorate",
    "db.operation.name": "put",
    "quorate.path": "/a",
    "error.type": "COMPARE_FAILED",
  });
  expect(JSON.stringify(told.map(({ attributes, status }) => ({ attributes, status })))).not.toContain(
    "secret",
  );

  await reader.forceFlush();
  const all = exported.getMetrics()[0]?.scopeMetrics[0]?.metrics ?? [];
  const metric = all.find(({ descriptor }) => descriptor.name.startsWith("db."));
  expect(metric?.descriptor).toMatchObject({ name: "db.client.operation.duration", unit: "s" });
  expect(metric?.dataPoints.map(({ attributes }) => attributes["error.type"])).toEqual([
    undefined,
    "COMPARE_FAILED",
    undefined,
    undefined,
  ]);
});

it("propagates the active span to the servers, and nothing if there is none", async () => {
  context.setGlobalContextManager(new AsyncLocalStorageContextManager().enable());
  await client.put("/a", "1");
  const call = spans.getFinishedSpans()[0]?.spanContext();
  context.disable();
  await client.put("/b", "1");
  const sent = node.requests.flatMap(({ operations }) => operations);
  expect(sent.map(({ trace: told }) => told?.traceparent)).toEqual([
    `00-${call?.traceId}-${call?.spanId}-01`,
    undefined,
  ]);
});

it("records how long locks are held, the age of the oldest, and each loss", async () => {
  const read = async (name: string): Promise<readonly unknown[] | undefined> => {
    const { resourceMetrics } = await reader.collect();
    const all = resourceMetrics.scopeMetrics.flatMap((scope) => scope.metrics);
    return all.find(({ descriptor }) => descriptor.name === `quorate.lock.${name}`)?.dataPoints;
  };
  await client.withLock("/a", () => undefined);
  const broken = await client.lock("/b");
  expect(await read("oldest.age")).toMatchObject([{ value: expect.toSatisfy((seconds) => seconds > 0) }]);
  await client.delete(broken.path);
  await untilAborted(broken.signal);
  const attributes = { "error.type": "FENCED" };
  expect(await read("oldest.age")).toMatchObject([{ value: 0 }]);
  expect(await read("lost")).toMatchObject([{ attributes, value: 1 }]);
  expect(await read("hold.duration")).toMatchObject([
    { value: { count: 1 } },
    { attributes, value: { count: 1 } },
  ]);
});

it("tells a lock from a leadership and an idle job, and reports the job's last success", async () => {
  const read = async (name: string, attribute: string) => {
    const all = (await reader.collect()).resourceMetrics.scopeMetrics.flatMap((scope) => scope.metrics);
    const points = all.find(({ descriptor }) => descriptor.name === name)?.dataPoints ?? [];
    return Object.fromEntries(points.map(({ attributes, value }) => [attributes[attribute], value]));
  };
  const successes = () => read("quorate.job.last_success.time", "quorate.path");
  const startedSeconds = Date.now() / 1_000;
  await client.campaign("/leader", "a");
  await client.put("/job", "2020-01-01T00:00:00.000Z");
  const stop = new AbortController();
  const job = client.everyCron("/job", "0 0 1 1 *", () => undefined, { signal: stop.signal });
  await eventually(async () => "/job" in (await successes()));
  expect((await successes())["/job"]).toBeGreaterThanOrEqual(startedSeconds);
  const held = expect.toSatisfy((seconds) => seconds > 0);
  expect(await read("quorate.lock.oldest.age", "quorate.lock.kind")).toEqual({
    lock: 0,
    leadership: held,
    job: held,
    "job-run": 0,
  });
  stop.abort();
  await job;
});

const finished = () => spans.getFinishedSpans();

it("traces the objects that it returns, with their own paths, and no other client", async () => {
  await using other = await connect(node.endpoint);
  await other.queue("/mail").send("first");
  expect(finished()).toEqual([]);
  await client.queue("/mail").send("/secret");
  expect(finished().at(-1)).toMatchObject({ name: "queue.send", attributes: { "quorate.path": "/mail" } });
  expect(JSON.stringify(finished().map(({ attributes }) => attributes))).not.toContain("secret");
});

it("gives each delivery of a consumer a trace, which includes its writes", async () => {
  context.setGlobalContextManager(new AsyncLocalStorageContextManager().enable());
  const mail = client.queue("/mail");
  await mail.send("a");
  await mail.send("b");
  spans.reset();
  const atStart = trace.setSpanContext(context.active(), {
    traceId: "1".repeat(32),
    spanId: "1".repeat(16),
    traceFlags: 1,
  });
  await context.with(atStart, () => mail.consume(() => client.put("/sent", "1"), { countMax: 2 }));
  const named = (wanted: string) => finished().filter(({ name }) => name === wanted);
  const runs = named("queue.consume").map((span) => span.spanContext());
  expect(new Set(runs.map(({ traceId }) => traceId)).size).toBe(2);
  expect(named("put").map((span) => span.parentSpanContext)).toEqual(runs);
  expect(named("message.done")).toHaveLength(2);
});

it("makes a call the parent of its function's spans, but not of what it leaves running", async () => {
  context.setGlobalContextManager(new AsyncLocalStorageContextManager().enable());
  const ended = Promise.withResolvers<void>();
  const { later } = await client.withLock("/lock", async () => {
    await client.put("/inside", "1");
    return { later: ended.promise.then(() => client.put("/later", "1")) };
  });
  ended.resolve();
  await later;
  const at = (path: string) => finished().findLast(({ attributes }) => attributes["quorate.path"] === path);
  expect(at("/inside")?.parentSpanContext).toEqual(at("/lock")?.spanContext());
  expect(at("/later")?.parentSpanContext).toBeUndefined();
});

it("does not report the message of an application's error, which may quote a value", async () => {
  await expect(client.withLock("/lock", () => JSON.parse("secret"))).rejects.toThrow("secret");
  expect(finished().at(-1)?.status.message).toBe("SyntaxError");
});

it("causes no unhandled rejection for a read of a transaction that nobody awaits", async () => {
  const stop = new AbortController();
  const reading = async (tx) => {
    const [a, b] = [tx.get("/a"), tx.get("/b")];
    stop.abort();
    return [await a, await b];
  };
  await expect(client.transact(reading, { signal: stop.signal })).rejects.toMatchObject({
    code: "CANCELLED",
  });
});

it("still tells an async function from a synchronous one", async () => {
  await expect(client.until("/a", async () => true)).rejects.toThrow("expected a synchronous function");
});
