import { create } from "@bufbuild/protobuf";
import type { Client, handleUnaryCall, Server, ServiceError } from "@grpc/grpc-js";
import {
  type AcquaintRequest,
  AcquaintRequestSchema,
  type AcquaintResponse,
  AcquaintResponseSchema,
  grpcServiceDefinition,
  PeerService,
} from "@quorate/proto";
import type { Logger } from "pino";
import { type Admission, type Handshake, handshakeMetadata, identify } from "./handshake.js";

const { acquaint: method } = grpcServiceDefinition(PeerService);

/** Milliseconds that one call may take. */
const ACQUAINT_MAX_MS = 1_000;

/**
 * Adds the call by which a new node introduces itself. It is answered even before this node takes part: all
 * nodes of a new cluster ask each other.
 */
export function addAcquaintanceService(
  server: Server,
  admission: Admission,
  logger: Logger,
  /** Durably notes the caller's incarnation unless one is known; returns the known one. */
  acquaint: (id: number, incarnation: string) => string,
): void {
  const answer: handleUnaryCall<AcquaintRequest, AcquaintResponse> = (call, callback) => {
    const caller = identify(call, admission);
    if ("code" in caller) {
      logger.warn({ caller: call.getPeer(), reason: caller.details }, "rejected a call on the peer port");
      callback(caller);
      return;
    }
    const incarnation = acquaint(caller.id, caller.incarnation);
    callback(null, create(AcquaintResponseSchema, { incarnation }));
  };
  server.addService({ acquaint: { ...method } }, { acquaint: answer });
}

/**
 * Introduces this node to a peer. Resolves to the incarnation under which the peer knows it; rejects with a
 * ServiceError.
 */
export function askAcquaintance(client: Client, handshake: Handshake): Promise<string> {
  return new Promise((resolve, reject) => {
    client.makeUnaryRequest<AcquaintRequest, AcquaintResponse>(
      method.path,
      method.requestSerialize,
      method.responseDeserialize,
      create(AcquaintRequestSchema),
      handshakeMetadata(handshake),
      { deadline: Date.now() + ACQUAINT_MAX_MS },
      (error: ServiceError | null, response?: AcquaintResponse) => {
        if (response !== undefined) resolve(response.incarnation);
        else reject(error ?? new Error("no response"));
      },
    );
  });
}
