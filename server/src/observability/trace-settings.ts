// OpenTelemetry's standard environment variables for sampling, limits and batching. Its tracing library does
// not read them. `@opentelemetry/sdk-node` does, but exports no parser, and matches names in lower case only.
import { diag } from "@opentelemetry/api";
import { getNumberFromEnv, getStringFromEnv } from "@opentelemetry/core";
import {
  AlwaysOffSampler,
  AlwaysOnSampler,
  type BatchSpanProcessorOptions,
  ParentBasedSampler,
  type Sampler,
  type SpanLimits,
  TraceIdRatioBasedSampler,
} from "@opentelemetry/sdk-trace";
import { observabilityBounds } from "./bounds.ts";

const PARENT_BASED = "parentbased_";

/** The largest integer that the specification requires, and the longest delay of a timer in milliseconds. */
const INTEGER_MAX = 2 ** 31 - 1;

/** How spans are queued and batched for export. */
export type Batching = Omit<BatchSpanProcessorOptions, "exporter"> & { readonly maxQueueSize: number };

/** Reads OTEL_TRACES_SAMPLER and its argument. An invalid value is logged, and replaced by the default. */
export function samplerFromEnvironment(): Sampler {
  const name = getStringFromEnv("OTEL_TRACES_SAMPLER")?.trim().toLowerCase() ?? `${PARENT_BASED}always_on`;
  const isParentBased = name.startsWith(PARENT_BASED);
  const root = rootSampler(isParentBased ? name.slice(PARENT_BASED.length) : name);
  if (root !== undefined) return isParentBased ? new ParentBasedSampler({ root }) : root;
  diag.warn(`OTEL_TRACES_SAMPLER is ${name}, which is unknown: using parentbased_always_on`);
  return new ParentBasedSampler({ root: new AlwaysOnSampler() });
}

function rootSampler(name: string): Sampler | undefined {
  switch (name) {
    case "always_on":
      return new AlwaysOnSampler();
    case "always_off":
      return new AlwaysOffSampler();
    case "traceidratio":
      return new TraceIdRatioBasedSampler(sampledShare());
    default:
      return undefined;
  }
}

function sampledShare(): number {
  const share = getNumberFromEnv("OTEL_TRACES_SAMPLER_ARG") ?? 1;
  if (share >= 0 && share <= 1) return share;
  diag.warn(`OTEL_TRACES_SAMPLER_ARG is ${share}, which is not between 0 and 1: using 1`);
  return 1;
}

/** Reads the limits on attributes. A node's spans have no events or links. */
export function spanLimitsFromEnvironment(): SpanLimits {
  const limit = (name: string): number | undefined =>
    integer(`OTEL_SPAN_ATTRIBUTE_${name}_LIMIT`, 0) ?? integer(`OTEL_ATTRIBUTE_${name}_LIMIT`, 0);
  const [attributeCountLimit, attributeValueLengthLimit] = [limit("COUNT"), limit("VALUE_LENGTH")];
  return {
    ...(attributeCountLimit !== undefined && { attributeCountLimit }),
    ...(attributeValueLengthLimit !== undefined && { attributeValueLengthLimit }),
  };
}

/** Reads the variables OTEL_BSP_…. */
export function batchingFromEnvironment(): Batching {
  const maxExportBatchSize = integer("OTEL_BSP_MAX_EXPORT_BATCH_SIZE", 1);
  const scheduledDelayMillis = integer("OTEL_BSP_SCHEDULE_DELAY", 0);
  const timeoutMs = integer("OTEL_BSP_EXPORT_TIMEOUT", 0);
  // In the specification, a timeout of 0 means none.
  const exportTimeoutMillis = timeoutMs === 0 ? INTEGER_MAX : timeoutMs;
  return {
    maxQueueSize: integer("OTEL_BSP_MAX_QUEUE_SIZE", 1) ?? observabilityBounds.spansWaitingMax,
    ...(maxExportBatchSize !== undefined && { maxExportBatchSize }),
    ...(scheduledDelayMillis !== undefined && { scheduledDelayMillis }),
    ...(exportTimeoutMillis !== undefined && { exportTimeoutMillis }),
  };
}

/** Reads an integer. One outside its range is logged, and counts as unset. */
function integer(name: string, min: number): number | undefined {
  const value = getNumberFromEnv(name);
  if (value === undefined || (Number.isInteger(value) && value >= min && value <= INTEGER_MAX)) return value;
  diag.warn(`${name} is ${value}, which is not a whole number from ${min} to ${INTEGER_MAX}: ignoring it`);
  return undefined;
}
