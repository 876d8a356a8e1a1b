import { type ServiceError, status } from "@grpc/grpc-js";
import { ClusterService, grpcServiceDefinition, type PingResponse } from "@quorate/proto";
import type { EndpointPool } from "../endpoints/endpoint-pool.js";
import { metadataFor } from "../endpoints/history-binding.js";
import { onAbort } from "../process/abort-listeners.js";
import { Deadline } from "../process/deadline.js";
import type { Connection } from "./connection.js";

const pingMethod = grpcServiceDefinition(ClusterService).ping;

/** An older node, or a proxy that does not pass the call, proves only that the connection works. */
const unsupported = [status.UNIMPLEMENTED, status.PERMISSION_DENIED, status.UNAUTHENTICATED];

/**
 * Requests a confirmation that a node of this history ("" for any) can serve linearizable reads. `done`
 * receives the node's number of clients, or undefined on failure. `onReceived` is called when the node
 * acknowledges the ping. Returns a function that cancels the ping and its callbacks, as closing does.
 * Without `confirm`, the node responds at once.
 */
export function ping(
  { channel, closed }: Connection,
  history: string,
  done: (clients: number | undefined) => void,
  onReceived?: () => void,
  confirm = true,
): () => void {
  let isCancelled = false;
  const call = channel.makeUnaryRequest(
    pingMethod.path,
    pingMethod.requestSerialize,
    pingMethod.responseDeserialize,
    { $typeName: "quorate.v1.PingRequest", confirm },
    metadataFor(history),
    {},
    (error: ServiceError | null, response?: PingResponse) => {
      forget();
      const isConfirmed = error === null || unsupported.includes(error.code);
      if (!isCancelled) done(isConfirmed ? Number(response?.clients ?? 0) : undefined);
    },
  );
  call.on("metadata", () => {
    if (!isCancelled) onReceived?.();
  });
  const cancel = (): void => {
    isCancelled = true;
    call.cancel();
  };
  const forget = onAbort(closed, cancel);
  return cancel;
}

/** Resolves with whether a ping succeeds. Retires the connection if it gets no response in time. */
export function isPingServed(connection: Connection, pool: EndpointPool, confirm: boolean): Promise<boolean> {
  if (connection.closed.aborted) return Promise.resolve(false);
  return new Promise((resolve) => {
    const end = (clients?: number): void => {
      cancel();
      deadline.cancel();
      forget();
      if (deadline.passed) connection.retire();
      resolve(clients !== undefined);
    };
    const cancel = ping(connection, pool.history.id, end, undefined, confirm);
    const deadline = new Deadline(pool.pacing.attemptTimeoutMs, end);
    const forget = onAbort(connection.closed, end);
  });
}
