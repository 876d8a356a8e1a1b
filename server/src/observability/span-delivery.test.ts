import { type ExportResult, ExportResultCode } from "@opentelemetry/core";
import { type ReadableSpan, TracerProvider } from "@opentelemetry/sdk-trace";
import { expect, it } from "vitest";
import { SpanDelivery } from "./span-delivery.ts";

it("bounds the span queue for a hung exporter, counts dropped spans, and reports the failure once", async () => {
  const batches: { spans: ReadableSpan[]; done: (result: ExportResult) => void }[] = [];
  const problems: string[] = [];
  const delivery = new SpanDelivery(
    { export: (spans, done) => void batches.push({ spans, done }), shutdown: async () => undefined },
    { maxQueueSize: 10 },
    (problem) => problems.push(problem),
  );
  const tracer = new TracerProvider({ spanProcessors: [delivery] }).getTracer("test");
  const end = (count: number): void => {
    for (let i = 0; i < count; i++) tracer.startSpan("s").end();
  };
  /** Flushes the queued spans, and completes the export with `result`. */
  const send = async (result: ExportResult): Promise<number> => {
    const sent = delivery.forceFlush().catch(() => undefined);
    const batch = batches.shift();
    batch?.done(result);
    await sent;
    return batch?.spans.length ?? 0;
  };
  const refused = { code: ExportResultCode.FAILED, error: new Error("connection refused") };

  end(13);
  expect(delivery.dropped).toBe(3);
  expect(await send(refused)).toBe(10);
  expect(delivery.dropped).toBe(13);
  end(2);
  expect(await send(refused)).toBe(2);
  expect([delivery.dropped, problems]).toEqual([15, ["connection refused"]]);

  end(10);
  expect(await send({ code: ExportResultCode.SUCCESS })).toBe(10);
  end(1);
  await send(refused);
  expect([delivery.dropped, problems.length]).toEqual([16, 2]);
});
