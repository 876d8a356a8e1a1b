import type { JsonObject } from "@bufbuild/protobuf";
import type { Reader } from "./console-client.js";
import { numberIn, textIn } from "./json-request.js";

/** Children in one response. */
const CHILDREN_MAX = 1_000;

/**
 * Lists the children of a directory without their values, and without counting their own children: the page
 * redraws its tree every few seconds.
 */
export async function children(request: JsonObject, reader: Reader): Promise<JsonObject> {
  const { nodes, more, revision } = await reader.list(textIn(request.path, "path"), {
    limit: Math.min(numberIn(request.limit, "limit") || CHILDREN_MAX, CHILDREN_MAX),
    after: textIn(request.after, "after"),
    revision: numberIn(request.revision, "revision"),
    keysOnly: true,
    uncounted: true,
  });
  return {
    nodes: nodes.map(({ path, entry, childCount }) => ({
      path,
      ...(entry === undefined ? {} : { isKey: true }),
      ...(entry === undefined || entry.lease === 0 ? {} : { isLeased: true }),
      ...(childCount === 0 ? {} : { isDirectory: true }),
    })),
    more,
    revision,
  };
}
