import { context, metrics, trace } from "@opentelemetry/api";
import type { TraceContext } from "#proto";
import { traceCalls } from "../calls/trace-context.ts";
import type { Quorate } from "../client/quorate.ts";
import { InvalidArgument } from "../errors/quorate-error.ts";
import { processWide } from "../process/process-wide.ts";
import { CallTracer, prefixOf } from "./call-tracer.ts";
import { measureHolds } from "./hold-metrics.ts";
import { measureJobs } from "./job-metrics.ts";

/** The meters that have the metrics of the whole process. */
const measured = processWide("measured", new WeakSet<object>());

/** Upper bounds in seconds, from OpenTelemetry's conventions for databases. */
const durationBuckets = [0.001, 0.005, 0.01, 0.05, 0.1, 0.5, 1, 5, 10];

/**
 * Reports a client's calls to OpenTelemetry from now on: a span for each, named after the call, with the path
 * in `quorate.path` and the code of an error in `error.type`, and its duration in
 * `db.client.operation.duration`, in seconds. Values are never reported. Returns the client itself. Does
 * nothing if the program has no OpenTelemetry SDK.
 *
 * That includes the calls of the objects that the client creates from now on, such as `queue.send`. `consume`
 * and `everyCron` have a span for each run of their function. The other calls that run until they are stopped,
 * such as `watch` and `runWhileLeading`, have none of their own.
 *
 * The metrics `quorate.lock.hold.duration`, `quorate.lock.oldest.age` and `quorate.lock.lost` cover the locks
 * of all clients in the process, by `quorate.lock.kind`. `quorate.job.last_success.time` covers its jobs.
 *
 * Servers that trace add their own spans below that of the call, if the program has a context manager, as set
 * up by `NodeSDK`.
 *
 * @example
 * const quorate = instrument(await connect(endpoints));
 */
export function instrument<Client extends Quorate>(quorate: Client): Client {
  if (prefixOf(quorate) === undefined)
    throw new InvalidArgument("instrument: expected a client returned by connect()");
  traceCalls(activeSpan);
  const tracer = trace.getTracer("@quorate/sdk");
  const meter = metrics.getMeter("@quorate/sdk");
  if (!measured.has(meter)) {
    measured.add(meter);
    measureHolds(meter);
    measureJobs(meter);
  }
  const duration = meter.createHistogram("db.client.operation.duration", {
    description: "Duration of calls of the Quorate client",
    unit: "s",
    advice: { explicitBucketBoundaries: durationBuckets },
  });
  return new CallTracer({ tracer, duration }).trace(quorate);
}

/** Returns the active span as a W3C Trace Context. */
function activeSpan(): TraceContext | undefined {
  const span = trace.getSpanContext(context.active());
  if (span === undefined || !trace.isSpanContextValid(span)) return undefined;
  const flags = span.traceFlags.toString(16).padStart(2, "0");
  return {
    $typeName: "quorate.v1.TraceContext",
    traceparent: `00-${span.traceId}-${span.spanId}-${flags}`,
    tracestate: span.traceState?.serialize() ?? "",
  };
}
