import type { JsonObject } from "@bufbuild/protobuf";
import { configDirectories } from "@quorate/common/recipes/configurations";
import { type Ask, objectIn, objectsIn, textIn } from "./ask.js";
import { findDirectories } from "./directories.js";

/** Keys of a configuration that are told of. */
const DOCUMENTS_MAX = 200;

/**
 * Finds the configurations below `path` that somebody has published, with their documents: the SDK keeps
 * earlier states beside these, in PATH/.versions, and a schema in PATH/.schema. Values are left out, but for
 * the feature flags.
 */
export function configurations(request: JsonObject, ask: Ask): Promise<JsonObject> {
  return findDirectories(textIn(request.path, "path"), ask, async (path, children) => {
    const has = (wanted: string): boolean => children.some(({ name }) => name === wanted);
    if (!has(configDirectories.versions) && !has(configDirectories.schema)) return undefined;
    const { nodes } = await ask("KV/list", { path, keysOnly: true, limit: DOCUMENTS_MAX });
    const documents = objectsIn(nodes).flatMap(({ entry }) => (entry === undefined ? [] : [objectIn(entry)]));
    const flags = has("flags") ? (await ask("KV/get", { path: `${path}/flags` })).entry : undefined;
    return {
      path,
      documents,
      hasSchema: has(configDirectories.schema),
      ...(flags === undefined ? {} : { flags }),
    };
  });
}
