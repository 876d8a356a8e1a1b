import { expect, it } from "vitest";
import type { TraceContext } from "#proto";
import type { Span, Tracer } from "../../node/traces/tracer.ts";
import { put } from "../../state-machine/machine.test-support.ts";
import { operationBounds } from "../bounds.ts";
import { operationCalls } from "../calls.ts";
import { RequestError } from "../errors.ts";
import { InFlightOperation } from "../in-flight-operation.ts";
import { unlimited } from "../limits/limiters.ts";
import { RequestClient } from "../origin.ts";
import { LoadMeter } from "./load-meter.ts";
import { OperationMeter } from "./operation-meter.ts";
import { traceOf } from "./operation-tracing.ts";

/** A tracer that records its calls. */
function recordingTracer() {
  const notes: unknown[] = [];
  const context: TraceContext = { $typeName: "quorate.v1.TraceContext", traceparent: "p", tracestate: "" };
  const begin = (name: string): Span => ({
    context,
    begin: (below) => begin(below),
    end: (error) => void notes.push([name, error]),
  });
  const serve: Tracer["serve"] = (method, path, parent) => {
    notes.push([method, path, parent?.traceparent]);
    return begin(method);
  };
  const tracer: Tracer = { serve, follow: begin, dropped: 0 };
  return { tracer, context, notes };
}

const client = new RequestClient({ user: "" }, "", unlimited);
const observers = {
  meter: new OperationMeter(),
  load: new LoadMeter(),
  audit: undefined,
  requestLog: undefined,
};

it("a span names the method and path, and omits an overlong path", () => {
  const { tracer, context, notes } = recordingTracer();
  traceOf(tracer, operationCalls.put, put("/a"), context);
  traceOf(tracer, operationCalls.put, put(`/${"a".repeat(operationBounds.pathBytesMax)}`), undefined);
  expect(notes).toEqual([
    ["quorate.v1.KVService/Put", "/a", "p"],
    ["quorate.v1.KVService/Put", undefined, undefined],
  ]);
});

it("traces a keepalive only if the client sent a trace context", () => {
  const { tracer, context } = recordingTracer();
  const request = { kind: "keepAlive", leases: [1] } as const;
  expect(traceOf(tracer, operationCalls.keepAlive, request, undefined)).toBeUndefined();
  expect(traceOf(tracer, operationCalls.keepAlive, request, context)).toBeDefined();
});

it("a span ends with the error code, after the response is sent", async () => {
  const { tracer, notes } = recordingTracer();
  const done = (): void => process.nextTick(() => notes.push("sent"));
  const operation = new InFlightOperation(
    { ...observers, tracer },
    operationCalls.put,
    put("/a"),
    { client },
    done,
  );
  notes.length = 0;
  operation.end(new RequestError("FENCED", "no"));
  await new Promise(setImmediate);
  expect(notes).toEqual(["sent", ["answer", undefined], ["quorate.v1.KVService/Put", "FENCED"]]);
});
