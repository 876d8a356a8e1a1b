import { create } from "@bufbuild/protobuf";
import { type InspectRequest, type InspectResponse, InspectResponseSchema } from "@quorate/proto";
import type { NodeInfo } from "../../../operations/node-info.js";
import type { StateReader } from "../../../operations/state-reader.js";
import { apiBounds } from "../../bounds.js";
import type { OpenSessions } from "../open-sessions.js";
import { auditCall } from "./audit-call.js";
import { type ClusterIdentity, statusOf } from "./cluster-service.js";
import { reportOf } from "./report-call.js";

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
