/**
 * Whether OpenTelemetry's standard environment variables enable tracing, disable it, or request something
 * unsupported.
 */
export type TracesWanted = "yes" | "no" | { readonly problem: string };

/**
 * Reads OTEL_SDK_DISABLED, OTEL_TRACES_EXPORTER, OTEL_EXPORTER_OTLP_ENDPOINT and OTEL_EXPORTER_OTLP_PROTOCOL,
 * the last two also in their variants for traces. Without any of them, no traces are sent. All other variables
 * are read once the libraries are loaded.
 */
export function tracesWanted(environment: NodeJS.ProcessEnv): TracesWanted {
  const read = (name: string): string => environment[name]?.trim().toLowerCase() ?? "";
  const either = (name: string): string =>
    read(`OTEL_EXPORTER_OTLP_TRACES_${name}`) || read(`OTEL_EXPORTER_OTLP_${name}`);
  if (read("OTEL_SDK_DISABLED") === "true") return "no";
  const exporter = read("OTEL_TRACES_EXPORTER") || (either("ENDPOINT") === "" ? "none" : "otlp");
  if (exporter === "none") return "no";
  if (exporter !== "otlp") {
    return { problem: `OTEL_TRACES_EXPORTER is ${exporter}: set it to otlp, or to none` };
  }
  const protocol = either("PROTOCOL") || "http/protobuf";
  if (protocol === "http/protobuf") return "yes";
  return {
    problem: `OTEL_EXPORTER_OTLP_PROTOCOL is ${protocol}: set it to http/protobuf, and the endpoint to the collector's HTTP port, usually 4318`,
  };
}
