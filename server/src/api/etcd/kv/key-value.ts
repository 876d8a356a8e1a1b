import type { Written } from "#proto";
import type { KeyValue } from "#proto/etcd";
import { type Entry, leaseIdField, valueLength } from "../../../state-machine/index.ts";
import { keyToEtcd } from "../keys.ts";
import type { ListOf } from "../responses/long-response.ts";

/** Converts an entry to etcd's KeyValue message. */
export function toKeyValue(entry: Entry, keysOnly = false): Written<KeyValue> {
  return {
    $typeName: "mvccpb.KeyValue",
    key: keyToEtcd(entry.key),
    createRevision: entry.createRevision,
    modRevision: entry.modRevision,
    version: entry.version,
    value: keysOnly ? "" : entry.value,
    lease: leaseIdField(entry.lease),
  };
}

/** Bytes that an entry takes in a response besides its key and value. */
const ENTRY_BYTES = 32;

/** About how many bytes an entry takes in a response. */
export function bytesOfEntry(entry: Entry): number {
  return entry.key.length + valueLength(entry) + ENTRY_BYTES;
}

/** Entries as a list in a response. */
export function listOf(items: readonly Entry[], keysOnly = false): ListOf<Entry> {
  return {
    items,
    bytesOf: bytesOfEntry,
    make: (entry) => toKeyValue(entry, keysOnly),
  };
}
