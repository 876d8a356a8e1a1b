import type { TraceContext, WireErrorCode } from "@quorate/proto";

/** The caller's span, in the header format of W3C Trace Context. */
export type TraceParent = Pick<TraceContext, "traceparent" | "tracestate">;

/** A span under way in a sampled trace. */
export interface Span {
  /** For child spans on other nodes. */
  readonly context: TraceContext;
  /** Begins a child span. */
  begin(name: string): Span;
  /** Ends the span, marking it as failed if there is an error. */
  end(error?: WireErrorCode): void;
}

/** Records what a node does for its clients' traces. There is none when tracing is off. */
export interface Tracer {
  /**
   * Begins the span of a call to a method, such as "quorate.v1.KVService/Put", and the path that the call
   * names, if any. Undefined when the trace is not sampled.
   */
  serve(method: string, path: string | undefined, parent: TraceParent | undefined): Span | undefined;
  /** Begins the span of work for another node's span. Undefined when the trace is not sampled. */
  follow(name: string, parent: TraceContext): Span | undefined;
  /** Spans that were dropped because they were not exported in time. */
  readonly dropped: number;
}
