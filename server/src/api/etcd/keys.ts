import { bytesOfKey, keyOfBytes } from "../../operations/byte-keys.ts";
import type { Key } from "../../state-machine/index.ts";

/** Converts a non-empty etcd key to a stored key. `/app/x` is the same key in both APIs. */
export function keyFromEtcd(bytes: Uint8Array): Key {
  return keyOfBytes(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString("latin1"));
}

/** Converts etcd's `range_end`. Returns undefined for a single key and "" for a range with no upper bound. */
export function endFromEtcd(bytes: Uint8Array): Key | undefined {
  if (bytes.length === 0) return undefined;
  return bytes.length === 1 && bytes[0] === 0 ? "" : keyFromEtcd(bytes);
}

/** Converts a stored key to its etcd bytes, as a string of one character per byte. */
export const keyToEtcd = bytesOfKey;
