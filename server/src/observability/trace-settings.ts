// OpenTelemetry's standard environment variables for sampling, limits and batching. Its tracing library does
// not read them, and `@opentelemetry/sdk-node`, which does, would load every kind of exporter.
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
import { observabilityBounds } from "./bounds.js";

const PARENT_BASED = "parentbased_";

/** How spans are queued and batched for export. */
export type Batching = Omit<BatchSpanProcessorOptions, "exporter"> & { readonly maxQueueSize: number };

/** Reads OTEL_TRACES_SAMPLER and its argument. An invalid value is logged, and replaced by the default. */
export function samplerFromEnvironment(): Sampler {
  const name = getStringFromEnv("OTEL_TRACES_SAMPLER")?.trim() ?? `${PARENT_BASED}always_on`;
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
    getNumberFromEnv(`OTEL_SPAN_ATTRIBUTE_${name}_LIMIT`) ?? getNumberFromEnv(`OTEL_ATTRIBUTE_${name}_LIMIT`);
  const [attributeCountLimit, attributeValueLengthLimit] = [limit("COUNT"), limit("VALUE_LENGTH")];
  return {
    ...(attributeCountLimit !== undefined && { attributeCountLimit }),
    ...(attributeValueLengthLimit !== undefined && { attributeValueLengthLimit }),
  };
}

/** Reads the variables OTEL_BSP_…. */
export function batchingFromEnvironment(): Batching {
  const maxExportBatchSize = getNumberFromEnv("OTEL_BSP_MAX_EXPORT_BATCH_SIZE");
  const scheduledDelayMillis = getNumberFromEnv("OTEL_BSP_SCHEDULE_DELAY");
  const exportTimeoutMillis = getNumberFromEnv("OTEL_BSP_EXPORT_TIMEOUT");
  return {
    maxQueueSize: getNumberFromEnv("OTEL_BSP_MAX_QUEUE_SIZE") ?? observabilityBounds.spansWaitingMax,
    ...(maxExportBatchSize !== undefined && { maxExportBatchSize }),
    ...(scheduledDelayMillis !== undefined && { scheduledDelayMillis }),
    ...(exportTimeoutMillis !== undefined && { exportTimeoutMillis }),
  };
}
