import type { JsonObject } from "@bufbuild/protobuf";
import { type Ask, each, isOverRate, numberIn, objectsIn, textIn } from "./ask.js";

/** Children that are measured one by one; the others are one part. */
const PARTS_MAX = 200;

/**
 * What a subtree holds, and what each of its first children has of that. `others` are the later ones
 * together, and those for which the user's rate leaves no time.
 */
export async function sizes(request: JsonObject, ask: Ask): Promise<JsonObject> {
  const path = textIn(request.path, "path") || "/";
  const { nodes, more = false } = await ask("KV/children", { path, limit: PARTS_MAX });
  const all = await ask("Space/stat", { path });
  let isCut = false;
  const measured = await each(objectsIn(nodes), async ({ path: child, isDirectory = false }) => {
    if (isCut) return [];
    try {
      return {
        path: textIn(child),
        isDirectory,
        ...usageOf(await ask("Space/stat", { path: textIn(child) })),
      };
    } catch (thrown) {
      if (!isOverRate(thrown)) throw thrown;
      isCut = true;
      return [];
    }
  });
  const parts = measured.flat();
  const { keys, bytes } = usageOf(all);
  const sum = (of: "keys" | "bytes"): number => parts.reduce((total, part) => total + part[of], 0);
  const others = { keys: Math.max(0, keys - sum("keys")), bytes: Math.max(0, bytes - sum("bytes")) };
  return {
    path,
    keys,
    bytes,
    parts,
    ...(more === true || isCut ? { others } : {}),
    ...(all.quota === undefined ? {} : { quota: all.quota }),
  };
}

function usageOf({ keys, bytes }: JsonObject): { readonly keys: number; readonly bytes: number } {
  return { keys: numberIn(keys), bytes: numberIn(bytes) };
}
