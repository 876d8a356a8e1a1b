import { create } from "@bufbuild/protobuf";
import { ClusterService, grpcServiceDefinition, JoinResponseSchema } from "#proto";
import { RequestError } from "../../../operations/errors.ts";
import { type JoinedNode, join } from "../../../operations/join.ts";
import type { NodeInfo } from "../../../operations/node-info.ts";
import type { ServiceServer } from "../../grpc/guarded-server.ts";
import { grpcHandler, type Method } from "../method.ts";
import { toMember } from "./member-response.ts";

/** Serves `Join`. */
export type JoinMethod = Method<typeof ClusterService.method.join>;

type JoiningNode = JoinedNode & Pick<NodeInfo, "leader"> & { readonly peerAddress: string };

/**
 * Returns the client port's `Join`. That call has no credentials, so a node with TLS between peers serves it
 * on its peer port, which admits only nodes, and the client port refers callers there.
 */
export function addJoinService(
  peerServer: ServiceServer,
  node: JoiningNode,
  clusterId: number,
  hasPeerTls: boolean,
): JoinMethod {
  const serve: JoinMethod = async ({ request }) => {
    const member = await join(node, clusterId, request.name, request.incarnation, request.level);
    return create(JoinResponseSchema, {
      clusterId: BigInt(clusterId),
      member: toMember(member, node.leader),
    });
  };
  if (!hasPeerTls) return serve;
  peerServer.addService({ join: grpcServiceDefinition(ClusterService).join }, { join: grpcHandler(serve) });
  return async ({ request }) => {
    if (request.followsReferral !== true) {
      throw new RequestError(
        "MEMBERSHIP_REFUSED",
        "a node joins this cluster with its peer certificate, which its version cannot do: upgrade it, and start it again",
      );
    }
    if (node.peerAddress === "")
      throw new RequestError("UNAVAILABLE", "this node is still joining the cluster");
    return create(JoinResponseSchema, { referral: node.peerAddress });
  };
}
