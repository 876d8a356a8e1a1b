import type { JsonObject } from "@bufbuild/protobuf";
import { BYTE_KEYS } from "../../operations/byte-keys.js";
import { RequestError } from "../../operations/errors.js";
import type { Reader } from "./console-client.js";
import { numberIn, textIn } from "./json-request.js";

/** Maximum keys scanned per response, in pages of `PAGE_KEYS`. This takes tens of milliseconds. */
const SEARCHED_KEYS_MAX = 20_000;
const PAGE_KEYS = 1_000;
/** Maximum matches per response. */
const FOUND_KEYS_MAX = 200;
const TEXT_CHARACTERS_MAX = 256;

/**
 * Finds the keys below `path` that contain `text`, ignoring case. If `text` is itself a path, it is matched
 * as a prefix. A response ends at a limit on matched or scanned keys, and `after` is then the cursor of the
 * next page.
 */
export async function search(request: JsonObject, reader: Reader): Promise<JsonObject> {
  const path = textIn(request.path, "path") || "/";
  const text = textIn(request.text, "text");
  if (text === "" || text.length > TEXT_CHARACTERS_MAX) {
    throw new RequestError("INVALID_ARGUMENT", `a search must have 1 to ${TEXT_CHARACTERS_MAX} characters`);
  }
  if (text.startsWith("/")) return findByPrefix(path === BYTE_KEYS ? "/" : path, text, request, reader);
  const wanted = text.toLowerCase();
  const from = path === BYTE_KEYS ? 0 : path.length;
  const revision = numberIn(request.revision, "revision");
  const found: string[] = [];
  let after = textIn(request.after, "after");
  let searched = 0;
  while (searched < SEARCHED_KEYS_MAX) {
    const page = await reader.list(path, {
      recursive: true,
      keysOnly: true,
      limit: PAGE_KEYS,
      revision,
      after,
    });
    for (const { path: key } of page.nodes) {
      searched += 1;
      after = key;
      if (key.toLowerCase().includes(wanted, from)) found.push(key);
      if (found.length === FOUND_KEYS_MAX) return { found, searched, after };
    }
    if (!page.more) return { found, searched };
  }
  return { found, searched, after };
}

/** Finds the keys with a prefix. They are contiguous, so no other keys are read. */
async function findByPrefix(
  path: string,
  text: string,
  request: JsonObject,
  reader: Reader,
): Promise<JsonObject> {
  const revision = numberIn(request.revision, "revision");
  const begin = text.replace(/\/+$/, "");
  const isWithin = path === "/" || begin === path || begin.startsWith(`${path}/`);
  if (!isWithin && !path.startsWith(begin)) return { found: [], searched: 0 };
  const found: string[] = [];
  let after = textIn(request.after, "after");
  if (after === "" && isWithin && begin !== "" && !text.endsWith("/")) {
    const entry = await reader.get(begin, { revision });
    if (entry !== undefined) found.push(begin);
  }
  // The directory's own key sorts before its descendants.
  if (after === "" && isWithin && begin !== path) after = begin;
  const { nodes, more } = await reader.list(path, {
    recursive: true,
    keysOnly: true,
    limit: FOUND_KEYS_MAX,
    revision,
    after,
  });
  const paths = nodes.map((node) => node.path);
  const matching = paths.filter((key) => key.startsWith(text));
  found.push(...matching);
  const isLast = !more || matching.length < paths.length;
  return { found, searched: paths.length, ...(isLast ? {} : { after: paths.at(-1) ?? "" }) };
}
