import { patternProblem } from "#common/rule-patterns";
import type { Key, Rule } from "../../state-machine/index.ts";
import { BYTE_KEYS, bytesOfKey, escapedKey, keyOfBytes, keyOfName } from "../byte-keys.ts";
import { RequestError } from "../errors.ts";
import { directoryKeyOf, directoryPathOf, keyOf } from "../path.ts";

// The native API writes a range in the `path` of a rule: "prefix:BYTES" or "range:FROM,TO". A client that does
// not know a separate field would drop it, and silently turn the range into a single key.

/** The keys that a rule covers. */
export type Place = Pick<Rule, "key" | "recursive" | "end">;

const PREFIX = "prefix:";
const RANGE = "range:";

/** The smallest possible client key: a single zero byte. */
const smallestKey = keyOfBytes("\0");

/**
 * Parses a rule's path into the keys that it covers. `recursive` has no effect on a prefix or range.
 * @throws RequestError for an invalid path or an empty range.
 */
export function placeOfPath(path: string, recursive: boolean): Place {
  if (path.startsWith(PREFIX)) {
    const prefix = boundOf(path.slice(PREFIX.length), path);
    return { key: prefix || smallestKey, recursive: false, end: prefixEnd(prefix) };
  }
  if (!path.startsWith(RANGE)) return { key: recursive ? directoryKeyOf(path) : keyOf(path), recursive };
  const [from = "", to, ...others] = path.slice(RANGE.length).split(",");
  if (to === undefined || others.length > 0) {
    throw invalid("a range must have the form range:FROM,TO, with %2c for a comma in a key", path);
  }
  const [key, end] = [boundOf(from, path) || smallestKey, boundOf(to, path)];
  if (end !== "" && end <= key) throw invalid("the end of a range must sort after its start", path);
  return { key, recursive: false, end };
}

/**
 * Like {@link placeOfPath}, for a new deny rule. One that covers too little would go unnoticed, so a path
 * includes its subtree.
 * @throws RequestError also for a path that looks like a pattern.
 */
export function deniedPlaceOfPath(path: string): Place {
  const place = placeOfPath(path, true);
  const problem = patternProblem(path);
  if (problem === undefined) return place;
  throw new RequestError(
    "INVALID_ARGUMENT",
    `a rule that denies ${JSON.stringify(path.slice(0, 80))} would match only that literal path: ${problem}. For keys that do contain such a character, write it as %XX in a prefix or range`,
  );
}

/** The inverse of {@link placeOfPath}. */
export function pathOfPlace({ key, end }: Place): string {
  if (end === undefined) return directoryPathOf(key);
  if (key === smallestKey && end === "") return PREFIX;
  if (end === prefixEnd(key)) return PREFIX + escapedKey(key);
  return RANGE + [key, end].map((bound) => escapedKey(bound).replaceAll(",", "%2c")).join(",");
}

/** Returns the smallest key greater than all keys with this prefix, or "" if there is none. */
function prefixEnd(prefix: Key): Key {
  const bytes = bytesOfKey(prefix);
  let last = bytes.length - 1;
  while (bytes.charCodeAt(last) === 0xff) last -= 1;
  return last < 0 ? "" : keyOfBytes(bytes.slice(0, last) + String.fromCharCode(bytes.charCodeAt(last) + 1));
}

function boundOf(text: string, path: string): Key {
  const key = text === "" ? "" : keyOfName(BYTE_KEYS + text);
  if (key === undefined) throw invalid('write "%" and bytes other than printable ASCII as %XX', path);
  return key;
}

function invalid(rule: string, path: string): RequestError {
  return new RequestError("INVALID_ARGUMENT", `${rule}: ${JSON.stringify(path.slice(0, 80))}`);
}
