import { Client, Metadata, type MethodDefinition, status } from "@grpc/grpc-js";
import { connectionProblem, endingSilentConnections, unansweredWithoutTls } from "#proto";
import { bounds } from "../bounds.ts";
import { transportBounds } from "./bounds.ts";
import { lookupProblem, withHost } from "./dial-targets.ts";
import type { Dialling } from "./dialling.ts";

/** gRPC settings of a connection between peers. */
export const peerChannelOptions = {
  "grpc.enable_channelz": 0,
  // By default, gRPC dials through `http_proxy`. Such a proxy is for outbound traffic, not for the cluster's
  // own network.
  "grpc.enable_http_proxy": 0,
  "grpc.use_local_subchannel_pool": 1,
  "grpc.max_receive_message_length": bounds.grpcMessageBytesMax,
  "grpc.max_send_message_length": bounds.grpcMessageBytesMax,
  "grpc.keepalive_time_ms": transportBounds.peerPingMs,
  "grpc.keepalive_timeout_ms": transportBounds.peerPingMs,
} as const;

/** Creates a gRPC client for the node at `address`, which resolves to `target`. */
export function dialledClient(address: string, dialling: Dialling, target = address): Client {
  const { credentials, options } = dialling(address, target);
  return new Client(target, endingSilentConnections(credentials), {
    ...peerChannelOptions,
    // Send the host name instead of the resolved IP address, since a proxy routes by name.
    "grpc.default_authority": address,
    ...options,
  });
}

/** A unary call to another node. */
export interface SingleCall<Request, Response> {
  readonly method: Pick<
    MethodDefinition<Request, Response>,
    "path" | "requestSerialize" | "responseDeserialize"
  >;
  readonly request: Request;
  readonly metadata: Metadata;
  /** The timeout per IP address, excluding the DNS lookup. */
  readonly timeoutMs: number;
  /** The IP address and port to call, instead of those that DNS returns. */
  readonly target?: string | undefined;
}

/**
 * Resolves the address and makes one idempotent call on a new connection, so that a retry never sticks to a
 * node that has taken over an old IP address. Rejects with a ServiceError, or with an Error that names DNS.
 */
export async function callOnce<Request, Response>(
  address: string,
  dialling: Dialling,
  { method, request, metadata, timeoutMs, target: given }: SingleCall<Request, Response>,
): Promise<Response> {
  let failure: unknown;
  for (const target of given === undefined ? await targetsOf(address, dialling) : [given]) {
    const client = dialledClient(address, dialling, target);
    try {
      return await new Promise<Response>((resolve, reject) => {
        client.makeUnaryRequest(
          method.path,
          method.requestSerialize,
          method.responseDeserialize,
          request,
          metadata.clone(),
          { deadline: Date.now() + timeoutMs },
          (error, response) => (response === undefined ? reject(error) : resolve(response)),
        );
      });
    } catch (error) {
      if (!hasStatus(error, status.UNAVAILABLE) && !hasStatus(error, status.DEADLINE_EXCEEDED)) throw error;
      // Prefer other errors to ECONNREFUSED: a name such as "localhost" may also resolve to an address where
      // nothing listens.
      if (failure === undefined || !String(error).includes("ECONNREFUSED")) failure = error;
    } finally {
      client.close();
    }
  }
  throw failure;
}

async function targetsOf(address: string, dialling: Dialling): Promise<string[]> {
  const ips = await dialling(address)
    .lookup?.()
    .catch((cause: unknown) => {
      throw new Error(lookupProblem(address, cause), { cause });
    });
  return ips?.map((ip) => withHost(address, ip)) ?? [address];
}

/** Whether a call failed with this gRPC status. */
export function hasStatus(error: unknown, code: status): boolean {
  return error instanceof Error && "code" in error && error.code === code;
}

/** Returns a value from a failed call's trailing metadata. */
export function trailerOf(error: unknown, key: string): string | undefined {
  if (!(error instanceof Error && "metadata" in error && error.metadata instanceof Metadata))
    return undefined;
  return error.metadata.get(key)[0]?.toString();
}

/** Returns a failed call's error message, without the status code and notes that gRPC adds. */
export function callProblem(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  if (hasStatus(error, status.DEADLINE_EXCEEDED)) return "no response in time";
  return connectionProblem(
    "details" in error && typeof error.details === "string" ? error.details : error.message,
  );
}

/**
 * Like {@link callProblem}, for a call to a member. A connection that closes without a response may mean a
 * stopped container or a port that requires TLS. The message mentions TLS only if the member was never
 * reached before (`wasReached`).
 */
export function peerProblem(error: unknown, wasReached: boolean): string {
  if (!String(error).includes(unansweredWithoutTls)) return callProblem(error);
  const causes = wasReached ? "is stopped or restarting" : "is stopped, or requires TLS (--peer-tls-ca)";
  return `the connection was closed without a response: the node ${causes}`;
}
