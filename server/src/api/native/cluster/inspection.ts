import { create } from "@bufbuild/protobuf";
import { type InspectRequest, type InspectResponse, InspectResponseSchema } from "#proto";
import type { NodeInfo } from "../../../operations/node-info.ts";
import type { StateReader } from "../../../operations/state-reader.ts";
import { apiBounds } from "../../bounds.ts";
import type { OpenSessions } from "../open-sessions.ts";
import { auditCall } from "./audit-call.ts";
import { type ClusterIdentity, statusOf } from "./cluster-service.ts";
import { reportOf } from "./report-call.ts";

/**
 * Creates the handler that reports this node's status to any member. The requesting member checks
 * the user's permissions.
 */
export function inspection(
  node: NodeInfo,
  state: StateReader,
  identity: ClusterIdentity,
  sessions: Pick<OpenSessions, "addressOf">,
): (request: InspectRequest) => Promise<InspectResponse> {
  return async ({ detailed, sessionIds, search }) => {
    const found = search && (await auditCall(identity.auditLog)({ request: search }));
    return await state.afterApply((view) => {
      const reported = detailed ? identity.reported() : undefined;
      return create(InspectResponseSchema, {
        status: statusOf(node, identity, view, detailed ? view.hash : ""),
        ...(reported === undefined ? {} : { report: reportOf(reported, view) }),
        found,
        sessionAddresses: sessionIds
          .slice(0, apiBounds.listLeasesMax)
          .map((id) => sessions.addressOf(Number(id))),
      });
    });
  };
}
