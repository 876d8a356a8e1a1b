import { create } from "@bufbuild/protobuf";
import type { handleUnaryCall, Server } from "@grpc/grpc-js";
import type { Logger } from "pino";
import {
  type AcquaintRequest,
  AcquaintRequestSchema,
  type AcquaintResponse,
  AcquaintResponseSchema,
  grpcServiceDefinition,
  PeerService,
} from "#proto";
import type { Dialling } from "./dialling.ts";
import { type AdmissionState, type Handshake, handshakeMetadata, identify } from "./handshake.ts";
import { callOnce } from "./peer-channel.ts";

const { acquaint: method } = grpcServiceDefinition(PeerService);

/** Timeout for one call, including connecting, in milliseconds. */
const ACQUAINT_MAX_MS = 3_000;

/**
 * Registers the RPC with which a new node introduces itself. It is served even before this node is
 * participating, because all nodes of a new cluster call each other during bootstrap.
 */
export function addAcquaintanceService(
  server: Server,
  admission: AdmissionState,
  logger: Logger,
  /**
   * Durably records the caller's incarnation (data directory ID) unless one is already recorded. Returns the
   * recorded one.
   */
  acquaint: (id: number, incarnation: string) => string,
): void {
  const handle: handleUnaryCall<AcquaintRequest, AcquaintResponse> = (call, callback) => {
    const caller = identify(call, admission, { hasNoData: true });
    if ("code" in caller) {
      logger.warn({ caller: call.getPeer(), reason: caller.details }, "rejected a call on the peer port");
      callback(caller);
      return;
    }
    const incarnation = acquaint(caller.id, caller.incarnation);
    callback(null, create(AcquaintResponseSchema, { incarnation }));
  };
  server.addService({ acquaint: { ...method } }, { acquaint: handle });
}

/**
 * Registers this node with a peer. Resolves to the incarnation (data directory ID) that the peer has recorded
 * for it; rejects as `callOnce` does.
 */
export async function introduceTo(
  address: string,
  dialling: Dialling,
  handshake: Handshake,
): Promise<string> {
  const { incarnation } = await callOnce(address, dialling, {
    method,
    request: create(AcquaintRequestSchema),
    metadata: handshakeMetadata(handshake),
    timeoutMs: ACQUAINT_MAX_MS,
  });
  return incarnation;
}
