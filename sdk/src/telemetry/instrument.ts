import { context, metrics, type Span, SpanKind, SpanStatusCode, trace } from "@opentelemetry/api";
import type { TraceContext } from "@quorate/proto";
import { traceCalls } from "../calls/trace-context.js";
import type { Quorate } from "../client/quorate.js";
import { InvalidArgument, QuorateError } from "../errors/quorate-error.js";
import { processWide } from "../process/process-wide.js";
import { measureHolds } from "./hold-metrics.js";
import { measureJobs } from "./job-metrics.js";

/** The meters that have the metrics of the whole process. */
const measured = processWide("measured", new WeakSet<object>());

/**
 * The calls that get one span each. Iterators and long-lived objects, such as watches, have no meaningful
 * end.
 */
const tracedCalls = [
  "get",
  "list",
  "stat",
  "put",
  "delete",
  "txn",
  "transact",
  "outcome",
  "lease",
  "grantLease",
  "keepLeaseAlive",
  "revokeLease",
  "lock",
  "tryLock",
  "withLock",
  "lockDetached",
  "tryLockDetached",
  "renewLock",
  "releaseLock",
  "readLock",
  "writeLock",
  "lockAll",
  "requestRelease",
  "semaphore",
  "trySemaphore",
  "barrier",
  "until",
  "campaign",
  "leader",
  "register",
] as const satisfies readonly (keyof Quorate)[];

/** Upper bounds in seconds, from OpenTelemetry's conventions for databases. */
const durationBuckets = [0.001, 0.005, 0.01, 0.05, 0.1, 0.5, 1, 5, 10];

type Call = (...given: readonly unknown[]) => Promise<unknown>;

/** Returns a client method as a standalone function that accepts any arguments. */
function callOf(client: object, name: string): Call {
  const method: unknown = Reflect.get(client, name);
  if (typeof method !== "function")
    throw new InvalidArgument(
      `instrument: expected a client returned by connect(), but this object has no ${name}`,
    );
  return (...given) => Reflect.apply(method, client, given);
}

const instrumented = processWide("instrumented", new WeakSet<Quorate>());

/**
 * Reports a client's calls to OpenTelemetry from now on: a span for each, named after the call, with the path
 * in `quorate.path` and the code of an error in `error.type`, and its duration in
 * `db.client.operation.duration`, in seconds. Values are never reported. Returns the client itself. Does
 * nothing if the program has no OpenTelemetry SDK.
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
  if (instrumented.has(quorate)) return quorate;
  instrumented.add(quorate);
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
  for (const name of tracedCalls) {
    const call = callOf(quorate, name);
    const about = { "db.system.name": "quorate", "db.operation.name": name };
    const traced: Call = (...given) => {
      const [path] = given;
      const attributes = typeof path === "string" ? { ...about, "quorate.path": path } : about;
      return tracer.startActiveSpan(name, { kind: SpanKind.CLIENT, attributes }, async (span) => {
        const beganMs = performance.now();
        let failure = {};
        try {
          return await call(...given);
        } catch (error) {
          failure = recordError(span, error);
          throw error;
        } finally {
          duration.record((performance.now() - beganMs) / 1_000, { ...about, ...failure });
          span.end();
        }
      });
    };
    Object.defineProperty(quorate, name, { value: traced, configurable: true });
  }
  return quorate;
}

/** Marks a span as failed, and returns a low-cardinality error attribute for the metric. */
function recordError(span: Span, error: unknown): { "error.type": string } {
  const type = error instanceof QuorateError ? error.code : error instanceof Error ? error.name : "_OTHER";
  span.setAttribute("error.type", type);
  span.setStatus({
    code: SpanStatusCode.ERROR,
    message: error instanceof Error ? error.message : String(error),
  });
  return { "error.type": type };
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
