import type { JsonObject } from "@bufbuild/protobuf";
import { walkPathlessKeys, wholeStore } from "#common/pathless-keys";
import type { Listed, ListedPath, ListOptions, Reader } from "./console-client.ts";
import { numberIn, textIn } from "./json-request.ts";

/** Maximum number of children per response. */
const CHILDREN_MAX = 1_000;

/**
 * Lists the children of a directory without their values, and without counting their own children: the page
 * redraws its tree every few seconds. The children of "etcd:" are the keys without a leading slash.
 */
export async function children(request: JsonObject, reader: Reader): Promise<JsonObject> {
  const directory = textIn(request.path, "path");
  const options = {
    limit: Math.min(numberIn(request.limit, "limit") || CHILDREN_MAX, CHILDREN_MAX),
    after: textIn(request.after, "after"),
    revision: numberIn(request.revision, "revision"),
    keysOnly: true,
    uncounted: true,
  };
  const { nodes, more, revision } = await (directory === wholeStore
    ? listPathless(options, reader)
    : reader.list(directory, options));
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

async function listPathless(options: ListOptions, reader: Reader): Promise<Listed> {
  let revision = 0;
  const list = async (after: string): Promise<Listed> => {
    const page = await reader.list(wholeStore, { ...options, recursive: true, after });
    revision ||= page.revision;
    return page;
  };
  const nodes: ListedPath[] = [];
  for await (const node of walkPathlessKeys(list, options.after)) {
    if (nodes.length === options.limit) return { nodes, more: true, revision };
    nodes.push({ ...node, childCount: 0 });
  }
  return { nodes, more: false, revision };
}
