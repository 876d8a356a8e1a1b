/** The fields of a gRPC service config that this module uses. */
interface ServiceConfig {
  readonly loadBalancingConfig: readonly object[];
  readonly methodConfig: readonly object[];
}

const inTurn = { round_robin: {} };

/**
 * Round-robin with outlier detection, since gRPC by itself skips only unreachable instances. Instances that
 * almost always fail are ejected: at most half of them, initially for ten seconds.
 */
const balancing: readonly object[] = [
  {
    outlier_detection: {
      interval: { seconds: 5, nanos: 0 },
      base_ejection_time: { seconds: 10, nanos: 0 },
      max_ejection_time: { seconds: 60, nanos: 0 },
      max_ejection_percent: 50,
      failure_percentage_ejection: { threshold: 85, minimum_hosts: 2, request_volume: 5 },
      child_policy: [inTurn],
    },
  },
  // The fallback if outlier detection is disabled in this process.
  inTurn,
];

/**
 * Adds load balancing to a channel's service config, given as JSON that gRPC has validated. Without it, the
 * channel would use a single instance. Undefined if the config already specifies load balancing.
 */
export function serviceConfigFor(own: unknown): ServiceConfig | undefined {
  const config: unknown = typeof own === "string" ? JSON.parse(own) : {};
  if (listIn(config, "loadBalancingConfig").length > 0) return undefined;
  return {
    ...(typeof config === "object" ? config : {}),
    loadBalancingConfig: balancing,
    methodConfig: listIn(config, "methodConfig").map(withParsedTimeout),
  };
}

function listIn(config: unknown, name: string): readonly object[] {
  const list: unknown = typeof config === "object" && config !== null ? Reflect.get(config, name) : undefined;
  return Array.isArray(list) ? list : [];
}

/** In JSON a timeout may be text, such as "1.5s". */
function withParsedTimeout(method: object): object {
  const [, seconds, fraction = ""] =
    /^(\d+)(?:\.(\d{1,9}))?s$/.exec(String(Reflect.get(method, "timeout"))) ?? [];
  if (seconds === undefined) return method;
  return { ...method, timeout: { seconds: Number(seconds), nanos: Number(fraction.padEnd(9, "0")) } };
}
