import { wholeStore } from "#common/pathless-keys";

export { wholeStore };

/** The name prefix of keys that are not paths. */
const byteKeys = wholeStore;

/**
 * Matches paths that all servers accept: up to 64 segments, none empty, "." or "..", and no control
 * characters.
 */
const path = /^(?:\/(?!\.{1,2}(?:\/|$))[^/\p{Cc}]+){1,64}$/u;
const PATH_BYTES_MAX = 1_024;

/**
 * Converts a non-empty byte key to its unique Quorate name: either a path, or "etcd:" followed by the key
 * with bytes outside printable ASCII percent-encoded.
 */
export function nameOfBytes(bytes: Buffer): string {
  const text = bytes.toString("utf8");
  if (bytes.length <= PATH_BYTES_MAX && path.test(text) && Buffer.from(text).equals(bytes)) return text;
  return byteKeys + escapedBytes(bytes);
}

/** Percent-encodes "%" and every byte outside printable ASCII. */
export function escapedBytes(bytes: Buffer): string {
  return bytes
    .toString("latin1")
    .replace(/[^ -$&-~]/g, (byte) => `%${byte.charCodeAt(0).toString(16).padStart(2, "0")}`);
}

/** Whether a server accepts this as the name of a key. */
export function isKeyName(name: string): boolean {
  if (!name.startsWith(byteKeys))
    return Buffer.byteLength(name) <= PATH_BYTES_MAX && path.test(name) && name.isWellFormed();
  return name !== wholeStore && !/[^ -~]|%(?![0-9a-f]{2})/i.test(name);
}

/**
 * Prepends "/" to a key. Returns undefined if it already starts with one, or the result is not a valid path.
 */
export function pathWithSlash(name: string): string | undefined {
  if (!name.startsWith(byteKeys) || name.startsWith(`${byteKeys}/`)) return undefined;
  const slashed = nameOfBytes(Buffer.concat([Buffer.from("/"), bytesOfName(name)]));
  return slashed.startsWith("/") ? slashed : undefined;
}

/** Converts a Quorate key name back to the raw key bytes. */
export function bytesOfName(name: string): Buffer {
  if (!name.startsWith(byteKeys)) return Buffer.from(name);
  const latin = name
    .slice(byteKeys.length)
    .replace(/%([0-9a-f]{2})/gi, (_, digits: string) => String.fromCharCode(Number.parseInt(digits, 16)));
  return Buffer.from(latin, "latin1");
}

/**
 * Returns a predicate for whether a name is `root` or below it. Keys are compared as bytes, so `etcd:/a//b`
 * is below `/a`.
 */
export function subtreeOf(root: string): (name: string) => boolean {
  const keyOf = (name: string): string => bytesOfName(name).toString("latin1");
  const top = keyOf(root);
  const below = root === wholeStore || top.endsWith("/") ? top : `${top}/`;
  return (name) => {
    const key = keyOf(name);
    return key === top || key.startsWith(below);
  };
}
