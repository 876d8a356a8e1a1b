import {
  type Context,
  DiagLogLevel,
  defaultTextMapGetter,
  defaultTextMapSetter,
  diag,
  type Span as OtelSpan,
  type Tracer as OtelTracer,
  ROOT_CONTEXT,
  SpanKind,
  SpanStatusCode,
  trace,
} from "@opentelemetry/api";
import { setGlobalErrorHandler, W3CTraceContextPropagator } from "@opentelemetry/core";
import { OTLPTraceExporter } from "@opentelemetry/exporter-trace-otlp-proto";
import {
  defaultResource,
  detectResources,
  resourceAttributesEnvDetector,
  resourceFromAttributes,
  serviceNameEnvDetector,
} from "@opentelemetry/resources";
import { TracerProvider } from "@opentelemetry/sdk-trace";
import {
  ATTR_ERROR_TYPE,
  ATTR_RPC_METHOD,
  ATTR_RPC_STATUS_CODE,
  ATTR_RPC_SYSTEM_NAME,
  ATTR_SERVICE_INSTANCE_ID,
  ATTR_SERVICE_NAME,
  ATTR_SERVICE_VERSION,
  RPC_SYSTEM_NAME_VALUE_GRPC,
} from "@opentelemetry/semantic-conventions";
import type { Logger } from "pino";
import { errorDefinitions, type TraceContext, type WireErrorCode } from "#proto";
import type { Span, TraceParent, Tracer } from "../node/traces/tracer.ts";
import { observabilityBounds } from "./bounds.ts";
import { SpanDelivery } from "./span-delivery.ts";
import {
  batchingFromEnvironment,
  samplerFromEnvironment,
  spanLimitsFromEnvironment,
} from "./trace-settings.ts";

/**
 * gRPC statuses that are server errors by OpenTelemetry's conventions for RPC: all others are the client's.
 */
const serverFailures: ReadonlySet<string> = new Set([
  ...["UNKNOWN", "DEADLINE_EXCEEDED", "UNIMPLEMENTED", "INTERNAL", "UNAVAILABLE", "DATA_LOSS"],
]);

const propagator = new W3CTraceContextPropagator();

/** A tracer that exports spans over OTLP. */
export interface Tracing extends Tracer {
  /** Flushes the queued spans, with a timeout. */
  close(): Promise<void>;
}

/**
 * Starts tracing. OpenTelemetry's standard environment variables set the endpoint, sampling and queue size.
 * By default, the service name is "quorate" and the instance ID is the node's name.
 */
export function startTracing(node: string, version: string, logger: Logger): Tracing {
  const log = (message: string, ...more: unknown[]): void =>
    logger.warn({ said: [message, ...more].join(" ") }, "OpenTelemetry");
  diag.setLogger({ error: log, warn: log, info: log, debug: log, verbose: log }, DiagLogLevel.WARN);
  // Silence the global handler: failed exports are already counted, and reported once.
  setGlobalErrorHandler(() => undefined);
  const delivery = new SpanDelivery(new OTLPTraceExporter(), batchingFromEnvironment(), (problem) =>
    logger.warn({ problem }, "traces cannot be delivered and are dropped: see OTEL_EXPORTER_OTLP_ENDPOINT"),
  );
  const named = resourceFromAttributes({
    [ATTR_SERVICE_NAME]: "quorate",
    [ATTR_SERVICE_VERSION]: version,
    [ATTR_SERVICE_INSTANCE_ID]: node,
  });
  const resource = defaultResource()
    .merge(named)
    .merge(detectResources({ detectors: [resourceAttributesEnvDetector, serviceNameEnvDetector] }));
  const provider = new TracerProvider({
    resource,
    sampler: samplerFromEnvironment(),
    spanLimits: spanLimitsFromEnvironment(),
    spanProcessors: [delivery],
  });
  const spans = new Spans(provider.getTracer("@quorate/server", version));
  return {
    serve: (method, path, parent) => spans.serve(method, path, parent),
    follow: (name, parent) => spans.follow(name, parent),
    get dropped() {
      return delivery.dropped;
    },
    close: async () => {
      const late = new Promise((resolve) => setTimeout(resolve, observabilityBounds.spansFlushMs));
      await Promise.race([provider.shutdown().catch(() => undefined), late]);
    },
  };
}

/**
 * Starts spans using one high-resolution clock. OpenTelemetry's own start times are whole milliseconds, which
 * is too coarse for a put.
 */
class Spans {
  readonly #tracer: OtelTracer;
  /** Offset from monotonic time to Unix time, in milliseconds. */
  #offsetMs = performance.timeOrigin;

  constructor(tracer: OtelTracer) {
    this.#tracer = tracer;
  }

  /**
   * Returns the Unix time in fractional milliseconds. The wall clock has millisecond resolution and may be
   * adjusted. Each call corrects the offset only by the amount that the two clocks disagree, so it soon
   * converges to within microseconds.
   */
  now(): number {
    const monotonicMs = performance.now();
    const wallMs = Date.now();
    const nowMs = Math.min(Math.max(monotonicMs + this.#offsetMs, wallMs), wallMs + 1);
    this.#offsetMs = nowMs - monotonicMs;
    return nowMs;
  }

  /** Begins the span of a call; undefined when its trace is not sampled. Attributes are set only if it is. */
  serve(method: string, path: string | undefined, parent: TraceParent | undefined): SentSpan | undefined {
    const above = contextOf(parent);
    const span = this.start(method, SpanKind.SERVER, above);
    if (!span.isRecording()) return undefined;
    span.setAttributes({ [ATTR_RPC_SYSTEM_NAME]: RPC_SYSTEM_NAME_VALUE_GRPC, [ATTR_RPC_METHOD]: method });
    if (path !== undefined) span.setAttribute("quorate.path", path);
    return new SentSpan(this, span, above, true);
  }

  /** Starts a child of another node's span. Returns undefined if the trace is not sampled. */
  follow(name: string, parent: TraceContext): SentSpan | undefined {
    const above = contextOf(parent);
    const span = this.start(name, SpanKind.SERVER, above);
    return span.isRecording() ? new SentSpan(this, span, above, false) : undefined;
  }

  start(name: string, kind: SpanKind, above: Context): OtelSpan {
    return this.#tracer.startSpan(name, { kind, startTime: this.now() }, above);
  }
}

/** The OpenTelemetry context of a remote parent span. */
function contextOf(parent: TraceParent | undefined): Context {
  return parent === undefined ? ROOT_CONTEXT : propagator.extract(ROOT_CONTEXT, parent, defaultTextMapGetter);
}

/** A span that is sent once it has ended. */
class SentSpan implements Span {
  readonly #spans: Spans;
  readonly #span: OtelSpan;
  readonly #own: Context;
  /** Whether it is the span of a call, which ends with a gRPC status. */
  readonly #isCall: boolean;

  constructor(spans: Spans, span: OtelSpan, parent: Context, isCall: boolean) {
    this.#isCall = isCall;
    this.#spans = spans;
    this.#span = span;
    this.#own = trace.setSpan(parent, span);
  }

  get context(): TraceContext {
    const context: TraceContext = { $typeName: "quorate.v1.TraceContext", traceparent: "", tracestate: "" };
    propagator.inject(this.#own, context, defaultTextMapSetter);
    return context;
  }

  begin(name: string): Span {
    const span = this.#spans.start(name, SpanKind.INTERNAL, this.#own);
    return new SentSpan(this.#spans, span, this.#own, false);
  }

  end(error?: WireErrorCode): void {
    const status = error === undefined ? "OK" : errorDefinitions[error].grpcStatus;
    if (this.#isCall) this.#span.setAttribute(ATTR_RPC_STATUS_CODE, status);
    if (error !== undefined) this.#span.setAttribute(ATTR_ERROR_TYPE, error);
    if (serverFailures.has(status)) this.#span.setStatus({ code: SpanStatusCode.ERROR });
    this.#span.end(this.#spans.now());
  }
}
