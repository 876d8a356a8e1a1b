import { create } from "@bufbuild/protobuf";
import type { handleUnaryCall } from "@grpc/grpc-js";
import {
  type RaiseRevisionRequest,
  type RaiseRevisionResponse,
  RaiseRevisionResponseSchema,
} from "@quorate/proto";
import { formatOf } from "../../../codec/command-format.js";
import type { Node } from "../../../node/node.js";
import { sessionless } from "../../../node/requests/proposals.js";
import { outcomeOf } from "../../../operations/errors.js";
import { understood } from "../../../operations/understanding.js";
import type { CommandBody, Result } from "../../../state-machine/index.js";
import { callerOf } from "../../grpc/guarded-server.js";
import { answered } from "../answered.js";
import { revision } from "../requests.js";

/** Raises the store's revision, once every member understands the command. */
export function raiseRevisionCall(
  node: Pick<Node, "memberList" | "submit">,
): handleUnaryCall<RaiseRevisionRequest, RaiseRevisionResponse> {
  return answered(async (call) => {
    const command: CommandBody = { kind: "raise", revision: revision(call.request.revision) };
    await understood(node, formatOf(command), "revisions that are raised");
    const { user } = callerOf(call);
    const outcome = await outcomeOf<Result>((done) =>
      node.submit(sessionless(command, undefined, user), done),
    );
    const now = "revision" in outcome ? outcome.revision : 0;
    return create(RaiseRevisionResponseSchema, { revision: BigInt(now) });
  });
}
