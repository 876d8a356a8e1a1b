import type { JsonObject } from "@bufbuild/protobuf";
import type { Operations } from "../../operations/operations.js";
import { keyOf } from "../../operations/path.js";
import type { Reader } from "./console-client.js";
import { textIn } from "./json-request.js";

/** Maximum revisions to search. Reading the whole history of a large store takes minutes. */
const LOOK_BACK = 200_000;

/**
 * Finds the recent revision that deleted the most keys below a path, preferring the latest on a tie. Returns
 * the revision and key count, or neither if there is none. Keys deleted with a lease do not count, since
 * their owners recreate them.
 */
export async function deletionBelow(
  request: JsonObject,
  reader: Reader,
  operations: Pick<Operations, "state" | "replay">,
): Promise<JsonObject> {
  const path = textIn(request.path, "path");
  // Permission to list the current keys also covers past revisions.
  const { revision } = await reader.list(path, { recursive: true, keysOnly: true, limit: 1 });
  const compacted = await operations.state.afterApply((view) => view.compactedRevision);
  // Skip the oldest revision: the state before its deletions is compacted.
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
