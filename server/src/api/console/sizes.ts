import { create, type JsonObject } from "@bufbuild/protobuf";
import { eachLimited } from "@quorate/common/recipes/each-limited";
import { QuotaSchema } from "@quorate/proto";
import { toQuota } from "../native/space-service.js";
import { messageJson, type Reader } from "./console-client.js";
import { textIn } from "./json-request.js";
import { isOverRate } from "./pacing.js";

/** Maximum children to measure individually. The rest are combined. */
const PARTS_MAX = 200;

/**
 * The size of a subtree and of each of its first children. `others` combines the remaining children,
 * including those skipped because of the user's rate limit.
 */
export async function sizes(request: JsonObject, reader: Reader): Promise<JsonObject> {
  const path = textIn(request.path, "path") || "/";
  const { nodes, more } = await reader.list(path, { keysOnly: true, uncounted: true, limit: PARTS_MAX });
  const all = await reader.stat(path);
  let isCut = false;
  const measured = await eachLimited(nodes, async ({ path: child, childCount }) => {
    if (isCut) return [];
    try {
      const { keys, bytes } = await reader.stat(child);
      return { path: child, isDirectory: childCount > 0, keys, bytes };
    } catch (thrown) {
      if (!isOverRate(thrown)) throw thrown;
      isCut = true;
      return [];
    }
  });
  const parts = measured.flat();
  const { keys, bytes } = all;
  const sum = (of: "keys" | "bytes"): number => parts.reduce((total, part) => total + part[of], 0);
  const others = { keys: Math.max(0, keys - sum("keys")), bytes: Math.max(0, bytes - sum("bytes")) };
  return {
    path,
    keys,
    bytes,
    parts,
    ...(more || isCut ? { others } : {}),
    ...(all.quota === undefined
      ? {}
      : { quota: messageJson(QuotaSchema, create(QuotaSchema, toQuota(all.quota))) }),
  };
}
