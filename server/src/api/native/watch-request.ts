import { EventKind, type WatchCreate } from "@quorate/proto";
import type { WatchSpec } from "../../node/watches/watch.js";
import { BYTE_KEYS, firstKey } from "../../operations/byte-keys.js";
import { directoryKeyOf, keyOf } from "../../operations/path.js";

/** Converts a create request to a watch spec. */
export function toSpec(request: WatchCreate): WatchSpec {
  const delivery = {
    previous: request.previous,
    puts: !request.exclude.includes(EventKind.PUT),
    deletes: !request.exclude.includes(EventKind.DELETE),
    progress: request.progress,
  };
  const { path, recursive } = request;
  // This path selects the whole store, as it does in a list.
  if (path === BYTE_KEYS && recursive) return { kind: "range", key: firstKey, end: undefined, ...delivery };
  return { kind: "path", key: recursive ? directoryKeyOf(path) : keyOf(path), recursive, ...delivery };
}
