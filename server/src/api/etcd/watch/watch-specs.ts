import { WatchCreateRequest_FilterType as Filter, type WatchCreateRequest } from "#proto/etcd";
import type { WatchSpec } from "../../../node/watches/watch.ts";
import { endFromEtcd, keyFromEtcd } from "../keys.ts";

/** The key, or range start, of a watch whose key is empty. */
const SMALLEST = Uint8Array.of(0);

/** Converts a create request to a watch spec; undefined for an empty range. */
export function toSpec(request: WatchCreateRequest): WatchSpec | undefined {
  const delivery = {
    previous: request.prevKv,
    puts: !request.filters.includes(Filter.NOPUT),
    deletes: !request.filters.includes(Filter.NODELETE),
    progress: request.progressNotify,
  };
  const key = keyFromEtcd(request.key.length === 0 ? SMALLEST : request.key);
  const end = endFromEtcd(request.rangeEnd);
  if (end === undefined) return { kind: "path", key, recursive: false, ...delivery };
  if (end === "") return { kind: "range", key, end: undefined, ...delivery };
  return key < end ? { kind: "range", key, end, ...delivery } : undefined;
}
