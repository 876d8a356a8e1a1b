import type { JsonObject } from "@bufbuild/protobuf";
import { formatClient } from "#common/client-info";
import { keyOf } from "../../operations/path.ts";
import type { StateReader } from "../../operations/state-reader.ts";
import { numberIn, objectIn, textIn } from "./json-request.ts";

/** Maximum number of sessions per request. Looking them up takes a few milliseconds. */
const SESSIONS_MAX = 5_000;

/**
 * Describes the processes of the sessions `ids`, by ID. Omits those that the user may not see.
 * `lockEntries` has, by ID, the path of an entry that the session has in a lock's queue.
 */
export function sessionClients(
  { ids, lockEntries = {} }: JsonObject,
  user: string,
  state: StateReader,
): Promise<JsonObject> {
  const sessions = (Array.isArray(ids) ? ids.slice(0, SESSIONS_MAX) : []).map((id) => numberIn(id, "an ID"));
  const paths = objectIn(lockEntries);
  const keys = sessions.map((id) =>
    paths[id] === undefined ? undefined : keyOf(textIn(paths[id], "a path")),
  );
  return state.afterApply(() =>
    Object.fromEntries(
      sessions.flatMap((id, at) => {
        const client = state.clientOf(user, id, keys[at]);
        return client === undefined ? [] : [[id, formatClient(client)]];
      }),
    ),
  );
}
