import type { JsonObject } from "@bufbuild/protobuf";
import { type Deletion, DeletionFinder } from "#common/deletions";
import type { Operations } from "../../operations/operations.ts";
import { keyOf, pathOf } from "../../operations/path.ts";
import { timeOfChange } from "../../state-machine/index.ts";
import type { Reader } from "./console-client.ts";
import { textIn } from "./json-request.ts";

/** Maximum revisions to search. Reading the whole history of a large store takes minutes. */
const LOOK_BACK = 200_000;

/** Finds the latest deletion below a path, and the largest of the recent ones before it. */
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
  const finder = new DeletionFinder();
  await operations.replay({ kind: "path", key: root, recursive: true, ...deletes }, from, (changes) => {
    for (const change of changes) {
      const { key, revision, previous } = change;
      if (key !== root) finder.add({ path: pathOf(key), revision, timeMs: timeOfChange(change), previous });
    }
  });
  const { latest, earlier } = finder.finish();
  return { ...(latest && { latest: jsonOf(latest) }), ...(earlier && { earlier: jsonOf(earlier) }) };
}

function jsonOf({ timeMs, ...deletion }: Deletion): JsonObject {
  return timeMs === undefined ? deletion : { ...deletion, timeMs };
}
