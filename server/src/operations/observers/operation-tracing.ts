import { OperationTrace } from "../../node/traces/operation-trace.ts";
import type { TraceParent, Tracer } from "../../node/traces/tracer.ts";
import { operationBounds } from "../bounds.ts";
import { type OperationCall, operationCalls } from "../calls.ts";
import { type OperationRequest, pathIn } from "../operation-request.ts";

/** Begins the trace of an operation at this node; undefined when it is not sampled. */
export function traceOf(
  tracer: Tracer,
  call: OperationCall,
  request: OperationRequest,
  parent: TraceParent | undefined,
): OperationTrace | undefined {
  // Clients send keepalives constantly, so trace them only if the client sent a trace context.
  if (call === operationCalls.keepAlive && parent === undefined) return undefined;
  const path = pathIn(request);
  // The path is not validated yet, and an overlong one could be as large as thousands of spans.
  const shown = path === "" || (path ?? "").length > operationBounds.pathBytesMax ? undefined : path;
  const span = tracer.serve(call.method, shown, parent);
  return span === undefined ? undefined : new OperationTrace(span);
}
