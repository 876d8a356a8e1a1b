import { context, trace } from "@opentelemetry/api";
import { AsyncLocalStorageContextManager } from "@opentelemetry/context-async-hooks";
import { InMemorySpanExporter, SimpleSpanProcessor, TracerProvider } from "@opentelemetry/sdk-trace";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { instrument } from "#sdk/opentelemetry";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { eventually } from "../eventually.ts";
import { OtlpReceiver } from "./otlp-receiver.ts";
import { type ExportedSpan, traceText } from "./trace-text.ts";

const told = new InMemorySpanExporter();
let receiver: OtlpReceiver;
let cluster: LocalCluster;

beforeAll(async () => {
  context.setGlobalContextManager(new AsyncLocalStorageContextManager().enable());
  trace.setGlobalTracerProvider(
    new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter: told })] }),
  );
  receiver = await OtlpReceiver.start();
  cluster = await LocalCluster.start({
    env: { OTEL_EXPORTER_OTLP_ENDPOINT: receiver.endpoint, OTEL_BSP_SCHEDULE_DELAY: "100" },
  });
});

afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
  await receiver[Symbol.asyncDispose]();
  trace.disable();
  context.disable();
});

/** Returns the client span of the most recent call. */
function clientSpan(): ExportedSpan {
  const span = told.getFinishedSpans().at(-1);
  if (span === undefined) throw new Error("the client told of no span");
  return { by: "client", name: span.name, ...span.spanContext(), parentId: "", attributes: {} };
}

/** Makes a put at node `asked`, and returns its trace with the nodes named by role. */
async function tracedPut(asked: number, session: boolean): Promise<ExportedSpan[]> {
  const leader = await cluster.waitForLeader();
  await using quorate = instrument(await cluster.connectTo(asked, { session }));
  await quorate.put("/traced", "secret");
  const client = clientSpan();
  const nodes = (): ExportedSpan[] => receiver.spans.filter(({ traceId }) => traceId === client.traceId);
  const has = (name: string): number => nodes().filter((span) => span.name === name).length;
  await eventually(
    () => has("log write") === 3 && has("append") === 2 && has("quorate.v1.KVService/Put") === 1,
    "the spans of all nodes",
  );
  const others = [0, 1, 2].filter((index) => index !== leader && index !== asked);
  const names = new Map([
    ...others.map((index, at) => [cluster.node(index).name, `follower ${at + 1}`] as const),
    [cluster.node(asked).name, "asked"],
    [cluster.node(leader).name, "leader"],
  ]);
  return [client, ...nodes().map((span) => ({ ...span, by: names.get(span.by) ?? span.by }))];
}

describe("a traced put", () => {
  const atTheLeader = `
put (client)
  quorate.v1.KVService/Put (leader)
    answer (leader)
    apply (leader)
    commit (leader)
      append (follower 1)
        log write (follower 1)
      append (follower 2)
        log write (follower 2)
      log write (leader)
    queue (leader)`;

  it.each([
    ["on a session", true],
    ["by a unary call", false],
  ])("a put at the leader produces one trace across all nodes: %s", async (_way, session) => {
    const spans = await tracedPut(await cluster.waitForLeader(), session);
    expect(`\n${traceText(spans)}`).toBe(atTheLeader);
    const served = spans.find(({ name }) => name === "quorate.v1.KVService/Put");
    expect(served?.attributes).toEqual({
      "rpc.system.name": "grpc",
      "rpc.method": "quorate.v1.KVService/Put",
      "rpc.status_code": "OK",
      "quorate.path": "/traced",
    });
    expect(JSON.stringify(spans)).not.toContain("secret");
  });

  it("a put forwarded by a follower produces one trace across all nodes", async () => {
    const spans = await tracedPut(((await cluster.waitForLeader()) + 1) % 3, true);
    expect(`\n${traceText(spans)}`).toBe(`
put (client)
  quorate.v1.KVService/Put (asked)
    answer (asked)
    apply (asked)
    propose (asked)
      commit (leader)
        append (asked)
          log write (asked)
        append (follower 1)
          log write (follower 1)
        log write (leader)
    queue (asked)`);
  });
});

it("nodes export no spans for an unsampled request", async () => {
  const leader = await cluster.waitForLeader();
  await using quorate = instrument(await cluster.connectTo(leader));
  const traceId = "0af7651916cd43dd8448eb211c80319c";
  const unsampled = trace.setSpanContext(context.active(), {
    traceId,
    spanId: "b7ad6b7169203331",
    traceFlags: 0,
  });
  await context.with(unsampled, () => quorate.put("/unsampled", "1"));
  await quorate.put("/sampled", "1");
  const { traceId: sampled } = clientSpan();
  await eventually(() => receiver.spans.some((span) => span.traceId === sampled), "the spans after it");
  expect(receiver.spans.filter((span) => span.traceId === traceId)).toEqual([]);
  expect(receiver.spans.filter(({ attributes }) => attributes["quorate.path"] === "/unsampled")).toEqual([]);
});

it("a node keeps serving when its trace collector is down, and counts the dropped spans", async () => {
  const env = {
    OTEL_EXPORTER_OTLP_ENDPOINT: "http://127.0.0.1:1",
    OTEL_EXPORTER_OTLP_TIMEOUT: "200",
    OTEL_BSP_SCHEDULE_DELAY: "100",
    OTEL_BSP_MAX_QUEUE_SIZE: "20",
  };
  await using alone = await LocalCluster.start({ nodes: 1, env });
  await using quorate = await alone.connect();
  await Promise.all(Array.from({ length: 100 }, (_, i) => quorate.put(`/${i}`, "1")));
  const metrics = `http://127.0.0.1:${alone.node(0).httpPort}/metrics`;
  await eventually(async () => {
    const [, dropped] =
      /^quorate_trace_spans_dropped_total (\d+)$/m.exec(await (await fetch(metrics)).text()) ?? [];
    return Number(dropped) >= 100;
  }, "dropped spans");
  const warnings = alone.log(0).match(/traces cannot be delivered and are dropped/g);
  expect(warnings).toHaveLength(1);
});
