import { afterEach, expect, it, vi } from "vitest";
import {
  batchingFromEnvironment,
  samplerFromEnvironment,
  spanLimitsFromEnvironment,
} from "./trace-settings.js";

afterEach(() => vi.unstubAllEnvs());

it.each([
  [undefined, undefined, "ParentBased{root=AlwaysOnSampler"],
  ["always_on", undefined, "AlwaysOnSampler"],
  ["always_off", undefined, "AlwaysOffSampler"],
  ["traceidratio", "0.25", "TraceIdRatioBased{0.25}"],
  ["traceidratio", "25", "TraceIdRatioBased{1}"],
  ["parentbased_always_off", undefined, "ParentBased{root=AlwaysOffSampler"],
  ["parentbased_traceidratio", "0.001", "ParentBased{root=TraceIdRatioBased{0.001}"],
  ["xray", undefined, "ParentBased{root=AlwaysOnSampler"],
])("the sampler %s with the argument %s is %s", (name, argument, expected) => {
  vi.stubEnv("OTEL_TRACES_SAMPLER", name);
  vi.stubEnv("OTEL_TRACES_SAMPLER_ARG", argument);
  expect(String(samplerFromEnvironment()).split(",")[0]).toBe(expected);
});

it("a limit for spans takes precedence over the general one", () => {
  expect(spanLimitsFromEnvironment()).toEqual({});
  vi.stubEnv("OTEL_ATTRIBUTE_COUNT_LIMIT", "3");
  vi.stubEnv("OTEL_ATTRIBUTE_VALUE_LENGTH_LIMIT", "100");
  vi.stubEnv("OTEL_SPAN_ATTRIBUTE_VALUE_LENGTH_LIMIT", "10");
  expect(spanLimitsFromEnvironment()).toEqual({ attributeCountLimit: 3, attributeValueLengthLimit: 10 });
});

it("reads the settings for batches", () => {
  expect(batchingFromEnvironment()).toEqual({ maxQueueSize: 2_048 });
  vi.stubEnv("OTEL_BSP_MAX_QUEUE_SIZE", "1");
  vi.stubEnv("OTEL_BSP_MAX_EXPORT_BATCH_SIZE", "2");
  vi.stubEnv("OTEL_BSP_SCHEDULE_DELAY", "3");
  vi.stubEnv("OTEL_BSP_EXPORT_TIMEOUT", "4");
  expect(batchingFromEnvironment()).toEqual({
    maxQueueSize: 1,
    maxExportBatchSize: 2,
    scheduledDelayMillis: 3,
    exportTimeoutMillis: 4,
  });
});
