import { create } from "@bufbuild/protobuf";
import { type handleServerStreamingCall, type handleUnaryCall, status } from "@grpc/grpc-js";
import {
  grpcServiceDefinition,
  Health,
  type HealthCheckRequest,
  type HealthCheckResponse,
  HealthCheckResponseSchema,
  HealthCheckResponse_ServingStatus as Serving,
} from "#proto";
import { apiBounds } from "../bounds.ts";
import { withThrowingFieldLimit } from "./field-limit.ts";
import type { ServiceServer } from "./guarded-server.ts";
import { statusDetails } from "./status-details.ts";

/**
 * The service name for liveness checks, equivalent to `/livez`: a node that waits for its peers must not be
 * restarted.
 */
const liveness = "liveness";

const reply = (state: Serving): HealthCheckResponse => create(HealthCheckResponseSchema, { status: state });

/** The inputs of the health service. */
export interface HealthParts {
  /** The names of the services. Each reports the node's status. */
  readonly services: readonly string[];
  readonly isReady: () => boolean;
}

/**
 * Adds gRPC's health service, without authentication. Returns a function that notifies watchers of the
 * shutdown and ends their streams.
 */
export function addHealthService(server: ServiceServer, { services, isReady }: HealthParts): () => void {
  const known = new Set(["", ...services]);
  let isStopping = false;
  const statusOf = (service: string): Serving => {
    if (service === liveness) return Serving.SERVING;
    if (!known.has(service)) return Serving.SERVICE_UNKNOWN;
    return isReady() && !isStopping ? Serving.SERVING : Serving.NOT_SERVING;
  };
  const followers = new Set<() => void>();

  const check: handleUnaryCall<HealthCheckRequest, HealthCheckResponse> = (
    { request: { service } },
    callback,
  ) => {
    const state = statusOf(service);
    if (state !== Serving.SERVICE_UNKNOWN) callback(null, reply(state));
    else callback({ code: status.NOT_FOUND, details: statusDetails(`unknown service ${service}`) });
  };

  const watch: handleServerStreamingCall<HealthCheckRequest, HealthCheckResponse> = (call) => {
    if (followers.size >= apiBounds.healthWatchesMax) {
      const details = `this node has reached its limit of ${apiBounds.healthWatchesMax} health watches: use Check instead`;
      call.emit("error", { code: status.RESOURCE_EXHAUSTED, details });
      return;
    }
    let lastSent: Serving | undefined;
    const sendIfChanged = (): void => {
      const state = statusOf(call.request.service);
      // A slow client gets only the latest status, once its stream drains.
      if (state === lastSent || call.writableNeedDrain) return;
      lastSent = state;
      call.write(reply(state));
    };
    const timer = setInterval(sendIfChanged, apiBounds.healthIntervalMs);
    const end = (): void => {
      clearInterval(timer);
      followers.delete(stop);
    };
    const stop = (): void => {
      sendIfChanged();
      end();
      call.end();
    };
    followers.add(stop);
    call.once("cancelled", end);
    sendIfChanged();
  };

  const methods = grpcServiceDefinition(Health);
  server.addService(
    { check: withThrowingFieldLimit(methods.check), watch: withThrowingFieldLimit(methods.watch) },
    { check, watch },
  );
  return () => {
    isStopping = true;
    for (const stop of followers) stop();
  };
}
