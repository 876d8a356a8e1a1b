import type { TraceContext } from "@quorate/proto";

/** Returns the caller's active trace span, if any. */
type TraceSource = () => TraceContext | undefined;

let source: TraceSource | undefined;

/**
 * Enables propagation of the caller's span to the servers. Only `instrument` calls this, so the rest of the
 * SDK does not depend on OpenTelemetry.
 */
export function traceCalls(told: TraceSource): void {
  source = told;
}

/** The caller's span; undefined if there is none or tracing is off. */
export function presentTrace(): TraceContext | undefined {
  return source?.();
}
