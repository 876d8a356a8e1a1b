import { create } from "@bufbuild/protobuf";
import { type handleUnaryCall, type Server, type ServiceError, status } from "@grpc/grpc-js";
import {
  type AdministerRequest,
  AdministerRequestSchema,
  type AdministerResponse,
  grpcServiceDefinition,
  PeerService,
} from "#proto";
import { type AdmissionState, checkHandshake, handshakeMetadata } from "./handshake.ts";
import type { PeerLink } from "./peer-link.ts";

const { administer: method } = grpcServiceDefinition(PeerService);

/** A change of the members or the leader, as it is sent between nodes. */
export type AdministeredChange = Exclude<AdministerRequest["request"], { case: undefined }>;

/** The status for a kind of change that a node's version does not know. */
const NOT_UNDERSTOOD = status.INVALID_ARGUMENT;

/**
 * Whether an error from forwardChange() means that the peer's version does not support the change, which was
 * therefore not made.
 */
export function isNotUnderstood(error: unknown): boolean {
  return error instanceof Error && "code" in error && error.code === NOT_UNDERSTOOD;
}

/** Adds the RPC by which other nodes forward membership changes and leadership transfers to this node. */
export function addAdministrationService(
  server: Server,
  admission: AdmissionState,
  administer: (change: AdministeredChange, respond: (response: AdministerResponse) => void) => void,
): void {
  const handle: handleUnaryCall<AdministerRequest, AdministerResponse> = (call, callback) => {
    const caller = checkHandshake(call, admission);
    const { request } = call.request;
    if ("code" in caller) callback(caller);
    else if (request.case === undefined)
      callback({ code: NOT_UNDERSTOOD, details: "a change of an unknown kind" });
    else administer(request, (response) => callback(null, response));
  };
  server.addService({ administer: { ...method } }, { administer: handle });
}

/** Forwards a change over the link to the presumed leader. Rejects with a ServiceError. */
export function forwardChange(
  link: PeerLink,
  request: AdministeredChange,
  timeoutMs: number,
): Promise<AdministerResponse> {
  return new Promise((resolve, reject) => {
    link.client.makeUnaryRequest<AdministerRequest, AdministerResponse>(
      method.path,
      method.requestSerialize,
      method.responseDeserialize,
      create(AdministerRequestSchema, { request }),
      handshakeMetadata(link.handshake),
      { deadline: Date.now() + timeoutMs },
      (error: ServiceError | null, response?: AdministerResponse) => {
        if (response !== undefined) resolve(response);
        else reject(error ?? new Error("no response"));
      },
    );
  });
}
