import type { JsonObject } from "@bufbuild/protobuf";
import type { Node } from "../../node/node.js";
import type { Watch, WatchSink } from "../../node/watches/watch.js";
import { errorOf, RequestError } from "../../operations/errors.js";
import { keyOf } from "../../operations/path.js";
import { type Ask, numberIn, textIn } from "./ask.js";

/** Revisions that are looked back over: the history of a large store takes a node minutes to read. */
const LOOK_BACK = 200_000;

/**
 * The change that deleted most keys below a path, of the recent ones, and the latest of equals: its revision
 * and the number of keys; neither if there was none. Keys that went with a lease do not count, since their
 * owners write them again.
 */
export async function deletionBelow(
  request: JsonObject,
  ask: Ask,
  node: Pick<Node, "read" | "watches">,
): Promise<JsonObject> {
  const path = textIn(request.path, "path");
  // Whoever may list what is there now may also list what was there before.
  const { revision } = await ask("KV/list", { path, recursive: true, keysOnly: true, limit: 1 });
  const { compactedRevision } = await ask("Cluster/status", {});
  // What the oldest revision deleted cannot be read as of the one before.
  const from = Math.max(numberIn(compactedRevision) + 1, numberIn(revision) - LOOK_BACK, 1);
  const deletions = await deletionsBelow(path, from, node);
  let largest: { revision: number; keys: number } | undefined;
  for (const [at, keys] of deletions) {
    if (keys >= (largest?.keys ?? 0)) largest = { revision: at, keys };
  }
  return largest ?? {};
}

/**
 * How many keys below a path each revision deleted, from one on. The node reads them in turns, as for anybody
 * who watches.
 */
function deletionsBelow(
  path: string,
  from: number,
  node: Pick<Node, "read" | "watches">,
): Promise<ReadonlyMap<number, number>> {
  const root = keyOf(path);
  const counts = new Map<number, number>();
  return new Promise((resolve, reject) => {
    let watch: Watch | undefined;
    const end = (): void => {
      if (watch !== undefined) node.watches.remove(watch);
    };
    const sink: WatchSink = {
      blocked: false,
      events(changes) {
        for (const { key, revision, previous } of changes) {
          if (key !== root && (previous?.lease ?? 0) === 0)
            counts.set(revision, (counts.get(revision) ?? 0) + 1);
        }
      },
      // The first mark comes when all of history was delivered.
      progress() {
        end();
        resolve(counts);
      },
      end: (code, message, revision) => reject(new RequestError(code, message, revision)),
    };
    // The state can be watched only between two entries of the log.
    node.read((failure) => {
      if (failure !== undefined) return reject(errorOf(failure));
      const delivery = { previous: true, puts: false, deletes: true, progress: true };
      watch = node.watches.add({ kind: "path", key: root, recursive: true, ...delivery }, from, sink);
    });
  });
}
