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
import { eventually } from "../../../test/eventually.js";
import { scriptedCluster } from "../../test-support/scripted-cluster.js";
import type { ScriptedNode } from "../../test-support/scripted-node.js";
import { connect } from "../client/connect.js";
import type { Quorate } from "../client/quorate.js";
import { untilAborted } from "../process/abort-listeners.js";
import { instrument } from "./instrument.js";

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
