import type { TraceContext, WireErrorCode } from "#proto";

/** The caller's span, in the header format of W3C Trace Context. */
export type TraceParent = Pick<TraceContext, "traceparent" | "tracestate">;

/** An active span in a sampled trace. */
export interface Span {
  /** The context that other nodes use to create child spans. */
  readonly context: TraceContext;
  /** Begins a child span. */
  begin(name: string): Span;
  /** Ends the span, marking it as failed if there is an error. */
  end(error?: WireErrorCode): void;
}

/** Creates spans for a node's work on traced requests. No tracer exists when tracing is off. */
export interface Tracer {
  /**
   * Starts the span for an RPC such as "quorate.v1.KVService/Put". `path` is the path in the request, if any.
   * Returns undefined if the trace is not sampled.
   */
  serve(method: string, path: string | undefined, parent: TraceParent | undefined): Span | undefined;
  /** Starts a child of another node's span. Returns undefined if the trace is not sampled. */
  follow(name: string, parent: TraceContext): Span | undefined;
  /** Spans that were dropped because they were not exported in time. */
  readonly dropped: number;
}
