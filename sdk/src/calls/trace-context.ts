import type { TraceContext } from "#proto";
import { processWide } from "../process/process-wide.ts";

/** Returns the caller's active trace span, if any. */
type TraceSource = () => TraceContext | undefined;

const tracing = processWide<{ source?: TraceSource }>("tracing", {});

/**
 * Enables propagation of the caller's span to the servers. Only `instrument` calls this, so the rest of the
 * SDK does not depend on OpenTelemetry.
 */
export function traceCalls(source: TraceSource): void {
  tracing.source = source;
}

/** The caller's span; undefined if there is none or tracing is off. */
export function currentTrace(): TraceContext | undefined {
  return tracing.source?.();
}
