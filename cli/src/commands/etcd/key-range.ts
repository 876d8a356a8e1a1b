import { bytesOfName, nameOfBytes } from "../keys/foreign-names.ts";

/** A range of raw etcd keys, from `key` (inclusive) to `end` (exclusive). */
export interface KeyRange {
  readonly key: Buffer;
  /** A single zero byte means that the range has no upper bound. */
  readonly end: Buffer;
}

const zero = Buffer.from([0]);
const slash = Buffer.from("/");

/**
 * Converts a directory, given in Quorate or etcd syntax with an optional trailing slash, to its Quorate name;
 * undefined for all keys.
 */
export function directoryOf(given: string | undefined): string | undefined {
  const bytes = bytesOfName(given ?? "");
  if (bytes.length === 0) return undefined;
  const directory = bytes.at(-1) === slash[0] ? bytes.subarray(0, -1) : bytes;
  return directory.length === 0 ? "/" : nameOfBytes(directory);
}

/** Returns the key range under the directory `path`, or the whole keyspace if `path` is undefined. */
export function rangeBelow(path: string | undefined): KeyRange {
  if (path === undefined) return { key: zero, end: zero };
  const directory = path === "/" ? Buffer.alloc(0) : bytesOfName(path);
  return { key: Buffer.concat([directory, slash]), end: Buffer.concat([directory, Buffer.from("0")]) };
}

/** The range that contains only this key. */
export function single(key: Uint8Array): KeyRange {
  return { key: Buffer.from(key), end: Buffer.alloc(0) };
}

/** The smallest key that sorts after `key`. */
export function keyAfter(key: Uint8Array): Buffer {
  return Buffer.concat([key, zero]);
}
