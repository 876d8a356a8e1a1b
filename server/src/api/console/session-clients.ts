import type { JsonObject } from "@bufbuild/protobuf";
import { formatClient } from "@quorate/common/client-info";
import type { StateReader } from "../../operations/state-reader.js";
import { numberIn } from "./json-request.js";

/** Maximum number of sessions per request. Looking them up takes a few milliseconds. */
const SESSIONS_MAX = 5_000;

/** Describes the processes of the sessions `ids`, by ID. Omits those that the user may not see. */
export function sessionClients({ ids }: JsonObject, user: string, state: StateReader): Promise<JsonObject> {
  const sessions = (Array.isArray(ids) ? ids.slice(0, SESSIONS_MAX) : []).map((id) => numberIn(id, "an ID"));
  return state.afterApply(() =>
    Object.fromEntries(
      sessions.flatMap((id) => {
        const client = state.clientOf(user, id);
        return client === undefined ? [] : [[id, formatClient(client)]];
      }),
    ),
  );
}
