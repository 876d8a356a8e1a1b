import type { JsonObject } from "@bufbuild/protobuf";
import { BYTE_KEYS } from "../../operations/byte-keys.ts";
import { RequestError } from "../../operations/errors.ts";
import type { Reader } from "./console-client.ts";
import { numberIn, textIn } from "./json-request.ts";

/** Maximum keys scanned per response, in pages of `PAGE_KEYS`. This takes tens of milliseconds. */
const SEARCHED_KEYS_MAX = 20_000;
const PAGE_KEYS = 1_000;
/** Maximum matches per response. */
const FOUND_KEYS_MAX = 200;
const TEXT_CHARACTERS_MAX = 256;

/**
 * Finds the keys at and below `path` that contain `text`, ignoring case. If `text` begins with a slash, it is
 * matched as a prefix. With `isSingle`, only the key `path` is searched. A response ends at a limit on matched
 * or scanned keys, and `after` is then the cursor of the next page.
 */
export async function search(request: JsonObject, reader: Reader): Promise<JsonObject> {
  const text = textIn(request.text, "text");
  if (text === "" || text.length > TEXT_CHARACTERS_MAX) {
    throw new RequestError("INVALID_ARGUMENT", `a search must have 1 to ${TEXT_CHARACTERS_MAX} characters`);
  }
  const path = textIn(request.path, "path") || "/";
  const isSingle = request.isSingle === true;
  const scan = text.startsWith("/") ? prefixScan(path, text, isSingle) : substringScan(path, text);
  if (scan === undefined) return { found: [], searched: 0 };
  const { directory, start, matches } = scan;
  const revision = numberIn(request.revision, "revision");
  const found: string[] = [];
  let searched = 0;
  let after = textIn(request.after, "after");
  // A listing includes neither the directory's own key nor the key that it starts after.
  const own = start || directory;
  if (after === "" && own !== "/" && own !== BYTE_KEYS && matches(own)) {
    if ((await reader.get(own, { revision, keysOnly: true })) !== undefined) searched = found.push(own);
  }
  if (isSingle) return { found, searched };
  after ||= start;
  while (searched < SEARCHED_KEYS_MAX) {
    const options = { recursive: true, keysOnly: true, limit: PAGE_KEYS, revision, after };
    const page = await reader.list(directory, options);
    for (const { path: key } of page.nodes) {
      if (scan.isPast(key)) return { found, searched };
      if (found.length === FOUND_KEYS_MAX) return { found, searched, after };
      searched += 1;
      after = key;
      if (matches(key)) found.push(key);
    }
    if (!page.more) return { found, searched };
  }
  return { found, searched, after };
}

/** The keys that a search reads, and which of them it wants. */
interface Scan {
  readonly directory: string;
  /** The key below the directory at which to start; "" for the directory itself. */
  readonly start: string;
  readonly matches: (key: string) => boolean;
  /** Whether neither this key nor a later one can match. */
  readonly isPast: (key: string) => boolean;
}

function substringScan(directory: string, text: string): Scan {
  const wanted = text.toLowerCase();
  return { directory, start: "", matches: (key) => key.toLowerCase().includes(wanted), isPast: () => false };
}

/** The keys with a prefix are contiguous, so no others are read. Returns undefined if `path` has none of them. */
function prefixScan(path: string, prefix: string, isSingle: boolean): Scan | undefined {
  const root = path === BYTE_KEYS ? "/" : path;
  const matches = (key: string): boolean => key.startsWith(prefix);
  // The keys that are not valid paths sort among the others, but have other names.
  const rules = { matches, isPast: (key: string) => key.startsWith("/") && !matches(key) };
  if (`${root}/`.startsWith(prefix)) return { directory: root, start: "", ...rules };
  if (isSingle || (root !== "/" && !prefix.startsWith(`${root}/`))) return undefined;
  if (prefix.endsWith("/")) return { directory: prefix.slice(0, -1), start: "", ...rules };
  return { directory: root, start: prefix, ...rules };
}
