import { expect, it } from "vitest";
import { tracesWanted } from "./traces-wanted.ts";

it.each([
  ["nothing", {}, "no"],
  ["an endpoint", { OTEL_EXPORTER_OTLP_ENDPOINT: "http://collector:4318" }, "yes"],
  [
    "an endpoint for traces",
    { OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: "http://collector:4318/v1/traces" },
    "yes",
  ],
  ["an exporter, whose endpoint has a default", { OTEL_TRACES_EXPORTER: "otlp" }, "yes"],
  ["them in capitals", { OTEL_TRACES_EXPORTER: "OTLP", OTEL_EXPORTER_OTLP_PROTOCOL: "HTTP/Protobuf" }, "yes"],
  ["an endpoint for metrics alone", { OTEL_EXPORTER_OTLP_METRICS_ENDPOINT: "http://collector:4318" }, "no"],
  [
    "an endpoint, but no traces",
    { OTEL_EXPORTER_OTLP_ENDPOINT: "http://c:4318", OTEL_TRACES_EXPORTER: "none" },
    "no",
  ],
  [
    "an endpoint, but disables the SDK",
    { OTEL_EXPORTER_OTLP_ENDPOINT: "http://c:4318", OTEL_SDK_DISABLED: "TRUE" },
    "no",
  ],
])("decides whether to export traces when the environment names %s", (_what, environment, wanted) => {
  expect(tracesWanted(environment)).toBe(wanted);
});

it.each([
  [{ OTEL_TRACES_EXPORTER: "zipkin" }, "OTEL_TRACES_EXPORTER is zipkin: set it to otlp, or to none"],
  [
    { OTEL_TRACES_EXPORTER: "otlp", OTEL_EXPORTER_OTLP_PROTOCOL: "grpc" },
    "OTEL_EXPORTER_OTLP_PROTOCOL is grpc: set it to http/protobuf, and the endpoint to the collector's HTTP port, usually 4318",
  ],
])("an unsupported tracing setting is reported with a remedy: %j", (environment, problem) => {
  expect(tracesWanted(environment)).toEqual({ problem });
});
