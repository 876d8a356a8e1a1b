import { status as grpcStatus, type ServiceError } from "@grpc/grpc-js";
import { connectionProblem, type InspectRequest, type InspectResponse, type Member } from "#proto";
import { type Inspect, inspectPeer } from "../../../transport/inspect-call.ts";
import type { PeerLink } from "../../../transport/peer-link.ts";

/** Timeout for another node's response, in milliseconds. */
const RESPONSE_MS = 1_500;

/** Why a member's status is missing. `unknown` is set if the member may be working normally. */
interface Missing {
  readonly problem: string;
  readonly unknown?: true;
}

/** Asks a member about itself. Never rejects because of another member. */
export type MemberQuery = (member: Member, request: InspectRequest) => Promise<InspectResponse | Missing>;

/**
 * Queries the members over the links between the nodes. Their client endpoints may not be reachable from this
 * node, for example in a container.
 */
export function memberQuery(
  own: { readonly name: string },
  inspect: Inspect,
  linkTo: (peer: number) => PeerLink | undefined,
): MemberQuery {
  return async (member, request) => {
    if (member.name === own.name) return await inspect(request);
    const link = linkTo(Number(member.memberId));
    if (link === undefined) return { problem: "this node has not connected to it yet", unknown: true };
    const response = await inspectPeer(link, request, RESPONSE_MS);
    if (response instanceof Error) {
      const isDown = response.code === grpcStatus.UNAVAILABLE && link.problem !== undefined;
      return isDown ? { problem: link.problem } : missing(response);
    }
    if (response.status?.memberId === member.memberId) return response;
    return { problem: "another node responded at its address" };
  };
}

function missing({ code, details }: ServiceError): Missing {
  switch (code) {
    case grpcStatus.DEADLINE_EXCEEDED:
      return { problem: `the request timed out after ${RESPONSE_MS} ms` };
    case grpcStatus.FAILED_PRECONDITION:
    case grpcStatus.PERMISSION_DENIED:
    case grpcStatus.UNAUTHENTICATED:
      return { problem: `the node at that address rejected the request: ${details}` };
    default: {
      const explained = connectionProblem(details);
      return { problem: explained === details ? "the connection failed" : explained };
    }
  }
}
