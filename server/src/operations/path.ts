import type { Key } from "../state-machine/index.ts";
import { operationBounds } from "./bounds.ts";
import { BYTE_KEYS, keyOfName, nameOfBytes } from "./byte-keys.ts";
import { RequestError } from "./errors.ts";

/** The usual path, which is valid apart from its size: printable ASCII, and no segment begins with a dot. */
const PLAIN_PATH = /^(?:\/[!-\-0-~][ -.0-~]*)+$/;

/**
 * Validates a path, or a name that begins with "etcd:", and converts it to a key. A valid path is absolute,
 * is within the length and depth limits, and has no trailing slash, no control characters and no empty, "."
 * or ".." segments.
 */
export function keyOf(path: string): Key {
  if (path.startsWith(BYTE_KEYS)) {
    const key = keyOfName(path);
    if (key === undefined)
      throw invalid(`"${BYTE_KEYS}" must be followed by the bytes of a key, as text or %XX`, path);
    return key;
  }
  if (path.length > operationBounds.pathBytesMax) {
    throw invalid(
      `the path is too long: ${Buffer.byteLength(path)} bytes (limit ${operationBounds.pathBytesMax} bytes)`,
      path,
    );
  }
  const isPlain = PLAIN_PATH.test(path);
  if (!isPlain) checkSegments(path);
  checkDepth(path);
  if (isPlain) return path;
  const bytes = Buffer.from(path, "utf8");
  if (bytes.length > operationBounds.pathBytesMax) {
    throw invalid(
      `the path is too long: ${bytes.length} bytes (limit ${operationBounds.pathBytesMax} bytes)`,
      path,
    );
  }
  return bytes.toString("latin1");
}

/** Converts a directory path to its key prefix, which is "" for the root "/". */
export function directoryKeyOf(path: string): Key {
  return path === "/" ? "" : keyOf(path);
}

function checkSegments(path: string): void {
  if (path === "") throw invalid("a path is missing", path);
  if (!path.startsWith("/")) throw invalid('a path must begin with "/"', path);
  if (path === "/") throw invalid('"/" is the root directory: it cannot have a value', path);
  if (path.endsWith("/")) throw invalid("a path must not end with a slash", path);
  for (const segment of path.slice(1).split("/")) {
    if (segment === "") throw invalid("a path must not have an empty segment", path);
    if (segment === "." || segment === "..")
      throw invalid('a path must not have a "." or ".." segment', path);
  }
  for (let i = 0; i < path.length; i++) {
    const unit = path.charCodeAt(i);
    // Control characters: C0, DEL and C1.
    if (unit < 0x20 || (unit >= 0x7f && unit <= 0x9f))
      throw invalid("a path must not contain control characters", path);
  }
  if (/\p{Surrogate}/u.test(path)) throw invalid("a path must be well-formed UTF-8", path);
}

function checkDepth(path: string): void {
  let depth = 0;
  for (let i = path.indexOf("/"); i !== -1; i = path.indexOf("/", i + 1)) depth++;
  if (depth > operationBounds.pathDepthMax)
    throw invalid(`a path is limited to ${operationBounds.pathDepthMax} segments`, path);
}

function invalid(rule: string, path: string): RequestError {
  const shown = path.length > 80 ? `${path.slice(0, 80)}…` : path;
  return new RequestError("INVALID_ARGUMENT", `${rule}: ${JSON.stringify(shown)}`);
}

/** Converts a directory's key prefix to its path, which is "/" for "". */
export function directoryPathOf(key: Key): string {
  return key === "" ? "/" : pathOf(key);
}

/** A path up to this length cannot exceed the depth limit. */
const SHORT_PATH = 2 * operationBounds.pathDepthMax;

/** The path of a key or, if it is not a valid path, its "etcd:" name, which requests also accept. */
export function pathOf(key: Key): string {
  if (key.length <= SHORT_PATH && PLAIN_PATH.test(key)) return key;
  if (key.length > operationBounds.pathBytesMax) return nameOfBytes(key);
  const text = Buffer.from(key, "latin1").toString("utf8");
  return isPathOf(text, key) ? text : nameOfBytes(key);
}

/**
 * Like {@link pathOf}, but converts only the start of a key that is longer than any path. For logs and error
 * messages, whose keys may be unvalidated and many megabytes long.
 */
export function shortPathOf(key: Key): string {
  return pathOf(key.slice(0, operationBounds.pathBytesMax + 1));
}

function isPathOf(text: string, key: Key): boolean {
  try {
    return text.startsWith("/") && keyOf(text) === key;
  } catch {
    return false;
  }
}
