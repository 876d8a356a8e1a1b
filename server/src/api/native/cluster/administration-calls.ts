import { create, type MessageInitShape } from "@bufbuild/protobuf";
import type { handleUnaryCall } from "@grpc/grpc-js";
import {
  type AddMemberRequest,
  type AddMemberResponse,
  AddMemberResponseSchema,
  type MemberSchema,
  type PromoteMemberRequest,
  type PromoteMemberResponse,
  PromoteMemberResponseSchema,
  type RemoveMemberRequest,
  type RemoveMemberResponse,
  RemoveMemberResponseSchema,
  type TransferLeadershipRequest,
  type TransferLeadershipResponse,
  TransferLeadershipResponseSchema,
  type UpdateMemberRequest,
  type UpdateMemberResponse,
  UpdateMemberResponseSchema,
} from "@quorate/proto";
import type { AdministeredChange } from "../../../node/members/administration.js";
import type { ClusterOperations } from "../../../operations/cluster-operations.js";
import type { NodeInfo } from "../../../operations/node-info.js";
import { answered } from "../answered.js";
import { toMember } from "./member-response.js";

/** The calls that change the cluster's members and leader. */
export interface AdministrationCalls {
  readonly addMember: handleUnaryCall<AddMemberRequest, AddMemberResponse>;
  readonly promoteMember: handleUnaryCall<PromoteMemberRequest, PromoteMemberResponse>;
  readonly updateMember: handleUnaryCall<UpdateMemberRequest, UpdateMemberResponse>;
  readonly removeMember: handleUnaryCall<RemoveMemberRequest, RemoveMemberResponse>;
  readonly transferLeadership: handleUnaryCall<TransferLeadershipRequest, TransferLeadershipResponse>;
}

export function administrationCalls(node: NodeInfo, cluster: ClusterOperations): AdministrationCalls {
  return {
    addMember: administered(
      cluster,
      (value) => ({ case: "add", value }),
      (id) => create(AddMemberResponseSchema, memberPart(node, id)),
    ),
    promoteMember: administered(
      cluster,
      (value) => ({ case: "promote", value }),
      (id) => create(PromoteMemberResponseSchema, memberPart(node, id)),
    ),
    updateMember: administered(
      cluster,
      (value) => ({ case: "update", value }),
      (id) => create(UpdateMemberResponseSchema, memberPart(node, id)),
    ),
    removeMember: administered(
      cluster,
      (value) => ({ case: "remove", value }),
      (id) => create(RemoveMemberResponseSchema, { memberId: BigInt(id) }),
    ),
    transferLeadership: administered(
      cluster,
      (value) => ({ case: "transfer", value }),
      (id) => {
        const { member } = memberPart(node, id);
        const term = BigInt(node.status.term);
        return create(
          TransferLeadershipResponseSchema,
          member === undefined ? { term } : { leader: member, term },
        );
      },
    ),
  };
}

/** A unary call that asks the node for a change, and is answered when the node has applied it. */
function administered<Request, Response>(
  cluster: ClusterOperations,
  toChange: (request: Request) => AdministeredChange,
  toResponse: (memberId: number) => Response,
): handleUnaryCall<Request, Response> {
  return answered(async ({ request }) => toResponse(await cluster.changeMembers(toChange(request))));
}

function memberPart(node: NodeInfo, id: number): { member?: MessageInitShape<typeof MemberSchema> } {
  const member = node.memberList.members().find((known) => known.id === id);
  return member === undefined ? {} : { member: toMember(member, node.leader) };
}
