import { errorDefinitions, type WireErrorCode } from "#proto";
import { type Measured, type MetricDefinition, metricDefinitions } from "./metrics.ts";

/**
 * The gRPC labels that etcd's alert rules and dashboards aggregate by. All client operations, unary or
 * streamed, are reported under them.
 */
const calls = { grpc_service: "quorate.v1", grpc_type: "unary" };

/**
 * The metrics that etcd's alert rules and dashboards use, under etcd's names
 * (https://etcd.io/docs/v3.6/metrics/). Metrics that Quorate does not measure are omitted, so rules that use
 * them never fire.
 */
export const etcdMetricDefinitions: Readonly<Record<string, MetricDefinition>> = {
  etcd_server_has_leader: metricDefinitions.has_leader,
  etcd_server_is_leader: metricDefinitions.is_leader,
  etcd_server_leader_changes_seen_total: metricDefinitions.leader_changes_total,
  etcd_server_proposals_committed_total: { ...metricDefinitions.committed_index, type: "counter" },
  etcd_server_proposals_applied_total: { ...metricDefinitions.applied_index, type: "counter" },
  etcd_server_quota_backend_bytes: {
    ...metricDefinitions.space_max_bytes,
    // Omit the metric if there is no limit, because etcd's alert rule would divide by 0.
    read: ({ node }) => node.machine.limits.spaceBytesMax || [],
  },
  etcd_mvcc_db_total_size_in_bytes: metricDefinitions.space_bytes,
  etcd_mvcc_db_total_size_in_use_in_bytes: metricDefinitions.space_bytes,
  etcd_disk_wal_fsync_duration_seconds: metricDefinitions.log_write_duration_seconds,
  etcd_disk_backend_commit_duration_seconds: metricDefinitions.state_write_duration_seconds,
  etcd_network_peer_round_trip_time_seconds: {
    ...metricDefinitions.peer_round_trip_seconds,
    read: ({ node }) => [...node.roundTrips.durations].map(([id, taken]) => [{ To: id.toString(16) }, taken]),
  },
  grpc_server_handled_total: {
    type: "counter",
    help: "Completed operations, by gRPC status code",
    read: ({ operations }) => {
      const byStatus = new Map([["OK", operations.succeeded]]);
      for (const [code, count] of operations.failures) {
        const name = statusOf(code);
        byStatus.set(name, (byStatus.get(name) ?? 0) + count);
      }
      return Array.from(byStatus, ([grpc_code, count]) => [{ ...calls, grpc_code }, count]);
    },
  },
  grpc_server_handling_seconds: {
    type: "histogram",
    help: "Operation latency in seconds, by kind; one operation in 16 is sampled",
    read: ({ operations }: Measured) =>
      [...operations.durations].map(([grpc_method, taken]) => [{ ...calls, grpc_method }, taken]),
  },
};

/** Returns the status name as etcd spells it: DeadlineExceeded, not DEADLINE_EXCEEDED. */
function statusOf(code: WireErrorCode): string {
  return errorDefinitions[code].grpcStatus
    .split("_")
    .map((word) => word.charAt(0) + word.slice(1).toLowerCase())
    .join("");
}
