import { create, type MessageInitShape } from "@bufbuild/protobuf";
import type { ClusterService } from "#proto";
import {
  AddMemberResponseSchema,
  type MemberSchema,
  PromoteMemberResponseSchema,
  RemoveMemberResponseSchema,
  ReplaceMemberResponseSchema,
  TransferLeadershipResponseSchema,
  UpdateMemberResponseSchema,
} from "#proto";
import type { AdministeredChange } from "../../../node/members/administration.ts";
import type { ClusterOperations } from "../../../operations/cluster-operations.ts";
import type { NodeInfo } from "../../../operations/node-info.ts";
import type { Methods, UnaryCall } from "../method.ts";
import { toMember } from "./member-response.ts";

/** The calls that change the cluster's members and leader. */
type AdministrationCalls = Methods<
  typeof ClusterService,
  "addMember" | "promoteMember" | "updateMember" | "removeMember" | "replaceMember" | "transferLeadership"
>;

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
    replaceMember: administered(
      cluster,
      (value) => ({ case: "replace", value }),
      (id) => create(ReplaceMemberResponseSchema, memberPart(node, id)),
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

/** Creates a unary handler that submits a change to the node and responds once it has been applied. */
function administered<Request, Response>(
  cluster: ClusterOperations,
  toChange: (request: Request) => AdministeredChange,
  toResponse: (memberId: number) => Response,
): (call: UnaryCall<Request>) => Promise<Response> {
  return async ({ request }) => toResponse(await cluster.changeMembers(toChange(request)));
}

function memberPart(node: NodeInfo, id: number): { member?: MessageInitShape<typeof MemberSchema> } {
  const member = node.memberList.members().find((known) => known.id === id);
  return member === undefined ? {} : { member: toMember(member, node.leader) };
}
