import { bytesOfName, nameOfBytes } from "../keys/foreign-names.js";

/** Keys from `key` up to but not including `end`, as etcd has them: any bytes. */
export interface KeyRange {
  readonly key: Buffer;
  /** One zero byte for every key from `key` on. */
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

/** All keys, or those below a directory of this name. */
export function rangeBelow(path: string | undefined): KeyRange {
  if (path === undefined) return { key: zero, end: zero };
  const directory = path === "/" ? Buffer.alloc(0) : bytesOfName(path);
  return { key: Buffer.concat([directory, slash]), end: Buffer.concat([directory, Buffer.from("0")]) };
}

/** One key. */
export function single(key: Uint8Array): KeyRange {
  return { key: Buffer.from(key), end: Buffer.alloc(0) };
}

/** The key that follows right after one. */
export function keyAfter(key: Uint8Array): Buffer {
  return Buffer.concat([key, zero]);
}
