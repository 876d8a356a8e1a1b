import type { Written } from "#proto";
import {
  Cluster,
  type Member,
  type MemberAddResponse,
  type MemberListResponse,
  type MemberPromoteResponse,
  type MemberRemoveResponse,
  type MemberUpdateResponse,
} from "#proto/etcd";
import type { AdministeredChange } from "../../../node/members/administration.ts";
import { learnerBehind } from "../../../node/members/administrative-decision.ts";
import type { KnownMember } from "../../../node/members/member-list.ts";
import { changes, reads } from "../../../operations/calls.ts";
import { RequestError } from "../../../operations/errors.ts";
import type { NodeInfo } from "../../../operations/node-info.ts";
import type { Operations } from "../../../operations/operations.ts";
import { peerAddressOf } from "../../../operations/peer-address.ts";
import type { StateView } from "../../../operations/state-reader.ts";
import { etcdError, unimplemented } from "../errors.ts";
import type { Headers } from "../header.ts";
import { type UnaryMethod, unary } from "../method.ts";
import { dialableUrl } from "./client-url.ts";
import type { MemberEndpoints } from "./member-endpoints.ts";

/** Returns the member with the given ID. */
export function memberOf(node: Pick<NodeInfo, "memberList">, id: bigint): KnownMember | undefined {
  return node.memberList.members().find((known) => BigInt(known.id) === id);
}

/** The member's identifier in a membership change. */
function nameOf(node: Pick<NodeInfo, "memberList">, id: bigint): string {
  const member = memberOf(node, id);
  if (member === undefined) throw etcdError("memberNotFound");
  return member.name;
}

/** Implements etcd's Cluster service. `peerScheme` is "https" if peer connections use TLS. */
export function memberMethods(
  node: NodeInfo,
  { state, cluster }: Pick<Operations, "state" | "cluster">,
  headers: Headers,
  endpoints: MemberEndpoints,
  peerScheme: "http" | "https",
): UnaryMethod[] {
  const members = (view?: StateView): Written<Member>[] =>
    node.memberList.members().map((member) => {
      const { id, name, role, record } = member;
      const url = view && endpoints.of(view, id);
      const addresses = [record?.clientEndpoint ?? "", peerAddressOf(member)];
      const client = url === undefined ? undefined : dialableUrl(url, addresses);
      return {
        $typeName: "etcdserverpb.Member",
        ID: id,
        // An empty name tells clients that the member has never started.
        name: record === undefined ? "" : name,
        peerURLs: [`${peerScheme}://${peerAddressOf(member)}`],
        clientURLs: client === undefined ? [] : [client],
        isLearner: role === "learner",
      };
    });
  const changed = async (change: AdministeredChange): Promise<Written<Member>[]> => {
    await cluster.changeMembers(change);
    // The change has been applied, so the call must succeed even if the client URLs cannot be read.
    return await state.afterApply(members).catch(() => members());
  };
  return [
    unary(
      Cluster.method.memberList,
      { ...reads("user"), isLocal: (request) => !("linearizable" in request && request.linearizable) },
      async ({ linearizable }): Promise<Written<MemberListResponse>> => {
        const all = await (linearizable ? state.linearizableRead(members) : state.afterApply(members));
        return { $typeName: "etcdserverpb.MemberListResponse", header: headers.now(), members: all };
      },
    ),
    unary(
      Cluster.method.memberAdd,
      changes("administrator"),
      (): Promise<Written<MemberAddResponse>> =>
        Promise.reject(unimplemented("MemberAdd is not supported: use `quorate member add`")),
    ),
    unary(
      Cluster.method.memberRemove,
      changes("administrator"),
      async ({ ID }): Promise<Written<MemberRemoveResponse>> => {
        const member = await state.linearizableRead(() => nameOf(node, ID));
        const value = { $typeName: "quorate.v1.RemoveMemberRequest", member } as const;
        const left = await changed({ case: "remove", value });
        return { $typeName: "etcdserverpb.MemberRemoveResponse", header: headers.now(), members: left };
      },
    ),
    unary(
      Cluster.method.memberUpdate,
      changes("administrator"),
      async ({ ID, peerURLs }): Promise<Written<MemberUpdateResponse>> => {
        const [address, ...others] = peerURLs.map((url) => url.replace(/^https?:\/\//, ""));
        if (address === undefined || others.length > 0)
          throw unimplemented("a member must have exactly one peer URL");
        const value = {
          $typeName: "quorate.v1.UpdateMemberRequest",
          member: await state.linearizableRead(() => nameOf(node, ID)),
          peerAddress: address,
        } as const;
        const now = await changed({ case: "update", value });
        return { $typeName: "etcdserverpb.MemberUpdateResponse", header: headers.now(), members: now };
      },
    ),
    unary(
      Cluster.method.memberPromote,
      changes("administrator"),
      async ({ ID }): Promise<Written<MemberPromoteResponse>> => {
        const member = await state.linearizableRead(() => memberOf(node, ID));
        if (member === undefined) throw etcdError("memberNotFound");
        if (member.role !== "learner") throw etcdError("memberNotLearner");
        const value = { $typeName: "quorate.v1.PromoteMemberRequest", member: member.name } as const;
        const now = await changed({ case: "promote", value }).catch((thrown: unknown) => {
          // Clients retry only after this specific error, but all rejected membership changes share one
          // native code.
          const isBehind =
            thrown instanceof RequestError && thrown.message === learnerBehind(member.name).message;
          throw isBehind ? etcdError("learnerNotReady") : thrown;
        });
        return { $typeName: "etcdserverpb.MemberPromoteResponse", header: headers.now(), members: now };
      },
    ),
  ];
}
