import { diag } from "@opentelemetry/api";
import { afterEach, expect, it, onTestFinished, vi } from "vitest";
import {
  batchingFromEnvironment,
  samplerFromEnvironment,
  spanLimitsFromEnvironment,
} from "./trace-settings.ts";

afterEach(() => vi.unstubAllEnvs());

it.each([
  [undefined, undefined, "ParentBased{root=AlwaysOnSampler"],
  ["always_on", undefined, "AlwaysOnSampler"],
  ["always_off", undefined, "AlwaysOffSampler"],
  ["traceidratio", "0.25", "TraceIdRatioBased{0.25}"],
  ["traceidratio", "25", "TraceIdRatioBased{1}"],
  ["parentbased_always_off", undefined, "ParentBased{root=AlwaysOffSampler"],
  ["parentbased_traceidratio", "0.001", "ParentBased{root=TraceIdRatioBased{0.001}"],
  ["ALWAYS_OFF", undefined, "AlwaysOffSampler"],
  ["ParentBased_TraceIdRatio", "0.5", "ParentBased{root=TraceIdRatioBased{0.5}"],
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

const invalid = ["-1", "1.5", "2147483648", "many"];

it.each([
  ["OTEL_BSP_MAX_QUEUE_SIZE", ["0", ...invalid]],
  ["OTEL_BSP_MAX_EXPORT_BATCH_SIZE", ["0", ...invalid]],
  ["OTEL_BSP_SCHEDULE_DELAY", invalid],
  ["OTEL_BSP_EXPORT_TIMEOUT", invalid],
  ["OTEL_ATTRIBUTE_COUNT_LIMIT", invalid],
  ["OTEL_SPAN_ATTRIBUTE_COUNT_LIMIT", invalid],
  ["OTEL_ATTRIBUTE_VALUE_LENGTH_LIMIT", invalid],
  ["OTEL_SPAN_ATTRIBUTE_VALUE_LENGTH_LIMIT", invalid],
])("ignores an invalid %s with a warning", (name, values) => {
  const warn = vi.spyOn(diag, "warn");
  onTestFinished(() => warn.mockRestore());
  for (const value of values) {
    warn.mockClear();
    vi.stubEnv(name, value);
    expect({ ...batchingFromEnvironment(), ...spanLimitsFromEnvironment() }).toEqual({ maxQueueSize: 2_048 });
    if (value !== "many") expect(warn).toHaveBeenCalledWith(expect.stringContaining(name));
  }
});

it("an export timeout of 0 means none", () => {
  vi.stubEnv("OTEL_BSP_EXPORT_TIMEOUT", "0");
  expect(batchingFromEnvironment().exportTimeoutMillis).toBe(2 ** 31 - 1);
});
