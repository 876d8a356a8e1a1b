import type { JsonObject } from "@bufbuild/protobuf";
import type { Operations } from "../../operations/operations.js";
import { keyOf } from "../../operations/path.js";
import type { Reader } from "./console-client.js";
import { textIn } from "./json-request.js";

/** Revisions that are looked back over: the history of a large store takes a node minutes to read. */
const LOOK_BACK = 200_000;

/**
 * The change that deleted most keys below a path, of the recent ones, and the latest of equals: its revision
 * and the number of keys; neither if there was none. Keys that went with a lease do not count, since their
 * owners write them again.
 */
export async function deletionBelow(
  request: JsonObject,
  reader: Reader,
  operations: Pick<Operations, "state" | "replay">,
): Promise<JsonObject> {
  const path = textIn(request.path, "path");
  // Whoever may list what is there now may also list what was there before.
  const { revision } = await reader.list(path, { recursive: true, keysOnly: true, limit: 1 });
  const compacted = await operations.state.afterApply((view) => view.compactedRevision);
  // What the oldest revision deleted cannot be read as of the one before.
  const from = Math.max(compacted + 1, revision - LOOK_BACK, 1);
  const root = keyOf(path);
  const deletes = { previous: true, puts: false, deletes: true, progress: true };
  const deletions = new Map<number, number>();
  await operations.replay({ kind: "path", key: root, recursive: true, ...deletes }, from, (changes) => {
    for (const { key, revision: at, previous } of changes) {
      if (key !== root && (previous?.lease ?? 0) === 0) deletions.set(at, (deletions.get(at) ?? 0) + 1);
    }
  });
  let largest: { revision: number; keys: number } | undefined;
  for (const [at, keys] of deletions) {
    if (keys >= (largest?.keys ?? 0)) largest = { revision: at, keys };
  }
  return largest ?? {};
}
