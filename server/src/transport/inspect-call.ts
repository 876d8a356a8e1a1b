import { type handleUnaryCall, type Server, type ServiceError, status } from "@grpc/grpc-js";
import { grpcServiceDefinition, type InspectRequest, type InspectResponse, PeerService } from "#proto";
import { type AdmissionState, handshakeMetadata, identify } from "./handshake.ts";
import type { PeerLink } from "./peer-link.ts";

const { inspect: method } = grpcServiceDefinition(PeerService);

/** Returns the status of this node. */
export type Inspect = (request: InspectRequest) => Promise<InspectResponse>;

/** Registers the read-only RPC with which other members query this node. */
export function addInspectionService(server: Server, admission: AdmissionState, inspect: Inspect): void {
  const handle: handleUnaryCall<InspectRequest, InspectResponse> = (call, callback) => {
    const caller = identify(call, admission);
    if ("code" in caller) return callback(caller);
    if (caller.provisionalCert !== undefined) {
      return callback({ code: status.UNAVAILABLE, details: "the caller is not a known member yet" });
    }
    inspect(call.request).then(
      (response) => callback(null, response),
      () => callback({ code: status.UNAVAILABLE, details: "the node is stopping" }),
    );
  };
  server.addService({ inspect: { ...method } }, { inspect: handle });
}

/** Queries the peer at the other end of a link. Any other node rejects the handshake. */
export function inspectPeer(
  link: PeerLink,
  request: InspectRequest,
  timeoutMs: number,
): Promise<InspectResponse | ServiceError> {
  return new Promise((resolve) => {
    link.client.makeUnaryRequest<InspectRequest, InspectResponse>(
      method.path,
      method.requestSerialize,
      method.responseDeserialize,
      request,
      handshakeMetadata(link.handshake),
      { deadline: Date.now() + timeoutMs },
      (error, response) => {
        if (error !== null) resolve(error);
        else if (response !== undefined) resolve(response);
      },
    );
  });
}
