import type { JsonObject } from "@bufbuild/protobuf";
import { commonPath } from "#common/key-paths";
import type { Operations } from "../../operations/operations.ts";
import { directoryKeyOf, pathOf } from "../../operations/path.ts";
import { revisionAtTime } from "../../operations/revision-times.ts";
import { timeOfChange } from "../../state-machine/index.ts";
import type { Reader } from "./console-client.ts";
import { numberIn, textIn } from "./json-request.ts";

/**
 * Maximum number of revisions searched per request. Reading the whole history of a large store takes minutes.
 */
const SEARCHED_REVISIONS_MAX = 50_000;
/** Maximum revisions per response, and maximum keys listed per revision. */
const REVISIONS_MAX = 50;
const KEYS_MAX = 20;

/** The changes of one revision. */
interface Revision {
  readonly revision: number;
  readonly user: string;
  /** 0 if it has none. */
  readonly timeMs: number;
  readonly keys: JsonObject[];
  count: number;
  /** The deepest path that has all deleted keys at or below it; absent if none was deleted. */
  deletedAt?: string;
}

/**
 * Lists the revisions that changed keys at or below `path` after the time `sinceMs`, newest first, up to the
 * revision `to`. `older` is the `to` of the next page. The page reads the values when it shows a diff.
 */
export async function subtreeChanges(
  request: JsonObject,
  reader: Reader,
  operations: Pick<Operations, "state" | "replay">,
): Promise<JsonObject> {
  const path = textIn(request.path, "path") || "/";
  // Checks the permission to read the whole subtree.
  const { revision: current } = await reader.list(path, { recursive: true, limit: 1 });
  const compacted = await operations.state.afterApply((view) => view.compactedRevision);
  const sinceMs = numberIn(request.sinceMs, "sinceMs");
  const since =
    sinceMs === 0
      ? { revision: 0, isExact: true }
      : await operations.state.afterApply((view) => revisionAtTime(view, sinceMs));
  const oldest = Math.max(since.revision, compacted) + 1;
  const to = Math.min(numberIn(request.to, "to") || current, current);
  const from = Math.max(oldest, to - SEARCHED_REVISIONS_MAX + 1);
  const found: Revision[] = [];
  let older = from - 1;
  const events = { previous: false, puts: true, deletes: true, progress: true };
  const spec = { kind: "path", key: directoryKeyOf(path), recursive: true, ...events } as const;
  if (from <= to) {
    await operations.replay(
      spec,
      from,
      (changes) => {
        for (const change of changes) {
          const { revision, key, entry, deletedBy } = change;
          if (revision > to) return;
          let last = found.at(-1);
          if (last?.revision !== revision) {
            last = {
              revision,
              user: entry?.user ?? deletedBy ?? "",
              timeMs: timeOfChange(change) ?? 0,
              keys: [],
              count: 0,
            };
            if (found.push(last) > REVISIONS_MAX) older = found.shift()?.revision ?? older;
          }
          last.count += 1;
          const kind = entry === undefined ? "deleted" : entry.version === 1 ? "created" : "updated";
          if (kind === "deleted") last.deletedAt = commonPath(last.deletedAt ?? pathOf(key), pathOf(key));
          if (last.count <= KEYS_MAX) last.keys.push({ path: pathOf(key), kind });
        }
      },
      to,
    );
  }
  return {
    revisions: found.reverse().map((each) => ({ ...each })),
    isExact: since.isExact,
    isCompacted: compacted > since.revision,
    ...(older >= oldest ? { older } : {}),
  };
}
