import type { JsonObject } from "@bufbuild/protobuf";
import {
  ConfigPaths,
  configDirectories,
  configDirectoryOf,
  configOfKey,
} from "#common/recipes/configurations";
import { RequestError } from "../../operations/errors.ts";
import { keyOf } from "../../operations/path.ts";
import { keyRange, listRange } from "../../operations/ranges.ts";
import type { StateReader } from "../../operations/state-reader.ts";
import type { Range } from "../../state-machine/index.ts";
import { entryJson } from "./console-client.ts";
import type { Finder } from "./finder.ts";

/** Maximum number of paths per request to {@link configurationsOf}. Each takes two lookups. */
const PATHS_MAX = 200;
/** Maximum number of documents listed per configuration. */
const DOCUMENTS_MAX = 200;

/** Finds the published configurations, with their documents. Values are omitted, except for feature flags. */
export async function configurations(finder: Finder): Promise<JsonObject[]> {
  const { reader } = finder;
  return await finder.each(await finder.find(configOfKey), async (path) => {
    const paths = new ConfigPaths(path);
    const { nodes, more } = await reader.list(path, {
      keysOnly: true,
      uncounted: true,
      limit: DOCUMENTS_MAX,
    });
    if (more) finder.omit();
    const documents = nodes.flatMap(({ entry }) => (entry === undefined ? [] : [entryJson(entry)]));
    const has = (name: string): boolean => nodes.some((node) => node.path === paths.document(name));
    const flags = has("flags") ? await reader.get(paths.document("flags")) : undefined;
    return {
      path,
      documents,
      hasSchema: has(configDirectories.schema),
      ...(flags === undefined ? {} : { flags: entryJson(flags) }),
    };
  });
}

/**
 * Maps the path of a configuration's document or schema to that configuration's directory. Other paths, and
 * paths that the user may not write, map to "".
 */
export function configurationsOf(
  paths: readonly string[],
  user: string,
  state: StateReader,
): Promise<string[]> {
  if (paths.length > PATHS_MAX)
    throw new RequestError("TOO_LARGE", `a request is limited to ${PATHS_MAX} paths`);
  return state.afterApply((view) => {
    const exists = (range: Range): boolean => {
      const result = view.read({ ...range, keysOnly: true });
      return result.kind === "range" && result.entries.length > 0;
    };
    return paths.map((path) => {
      const directory = configDirectoryOf(path);
      if (directory === undefined) return "";
      const scope = { key: keyOf(path), recursive: false };
      if (state.auth.isOn && state.auth.person(user)?.may("write", scope) !== true) return "";
      // Avoid `keyOf`, which validates length: under a very long directory, the path of the versions would
      // exceed the limit.
      const { versions, schema } = new ConfigPaths(Buffer.from(directory).toString("latin1"));
      const isConfiguration =
        path.endsWith(new ConfigPaths("/").schema) ||
        exists(keyRange(schema)) ||
        exists(listRange({ directory: versions, limit: 1, recursive: true }));
      return isConfiguration ? directory : "";
    });
  });
}
