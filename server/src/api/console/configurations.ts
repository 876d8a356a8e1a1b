import type { JsonObject } from "@bufbuild/protobuf";
import { configDirectories } from "@quorate/common/recipes/configurations";
import { entryJson, type Reader } from "./console-client.js";
import { findDirectories } from "./directories.js";
import { textIn } from "./json-request.js";

/** Keys of a configuration that are told of. */
const DOCUMENTS_MAX = 200;

/**
 * Finds the configurations below `path` that somebody has published, with their documents: the SDK keeps
 * earlier states beside these, in PATH/.versions, and a schema in PATH/.schema. Values are left out, but for
 * the feature flags.
 */
export function configurations(request: JsonObject, reader: Reader): Promise<JsonObject> {
  return findDirectories(textIn(request.path, "path"), reader, async (path, children) => {
    const has = (wanted: string): boolean => children.some(({ name }) => name === wanted);
    if (!has(configDirectories.versions) && !has(configDirectories.schema)) return undefined;
    const { nodes } = await reader.list(path, { keysOnly: true, limit: DOCUMENTS_MAX });
    const documents = nodes.flatMap(({ entry }) => (entry === undefined ? [] : [entryJson(entry)]));
    const flags = has("flags") ? await reader.get(`${path}/flags`) : undefined;
    return {
      path,
      documents,
      hasSchema: has(configDirectories.schema),
      ...(flags === undefined ? {} : { flags: entryJson(flags) }),
    };
  });
}
