import { status } from "@grpc/grpc-js";
import { KVService, SessionService } from "#proto";
import { EtcdError, ignoreCallError } from "./call-error.ts";
import type { GrpcConnection } from "./grpc-connection.ts";
import type { Limits } from "./limits.ts";

/**
 * Sends a native put twice with one sequence number, as a client does after it has lost a response. The SDK
 * does that only after a fault, so this uses a session of its own, which it leaves to expire. Resolves once
 * the put is applied, with whether the repetition succeeded too.
 */
export async function putTwice(connection: GrpcConnection, path: string, limits: Limits): Promise<boolean> {
  const sessionId = await openSession(connection, limits).catch(ignoreCallError);
  if (sessionId === undefined) throw new EtcdError(status.UNAVAILABLE, "no session for the put", false);
  const request = { path, exactlyOnce: { sessionId, sequence: 1n, lowestPending: 1n } };
  const put = () => connection.call(KVService.method.put, request, limits);
  await put();
  return (await put().catch(ignoreCallError)) !== undefined;
}

async function openSession(connection: GrpcConnection, limits: Limits): Promise<bigint | undefined> {
  const hello = { ttlMs: BigInt(2 * limits.timeoutMs) };
  for await (const { welcome } of connection.stream(SessionService.method.connect, { hello }, limits)) {
    if (welcome !== undefined) return welcome.sessionId;
  }
  return undefined;
}
