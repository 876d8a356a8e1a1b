import type { JsonObject } from "@bufbuild/protobuf";
import { parseSequentialPath, queueAt } from "@quorate/common/recipes/lock-queues";
import type { StateReader } from "../../operations/state-reader.js";
import type { Reader } from "./console-client.js";
import { hadEtcdContender } from "./held-entries.js";
import { textIn } from "./json-request.js";
import { each } from "./pacing.js";

/** Maximum holders per response. Each takes up to about thirty short reads. */
const HOLDERS_MAX = 200;

/**
 * Returns the revision at which each queue entry acquired its lock or election: its create revision, or the
 * one at which its last predecessor left. 0 means unknown.
 */
export async function acquisitions(
  { paths }: JsonObject,
  reader: Reader,
  state: Pick<StateReader, "afterApply">,
): Promise<JsonObject> {
  const [oldest, newest] = await state.afterApply((view) => [view.compactedRevision, view.revision] as const);
  const places = Array.isArray(paths) ? paths.slice(0, HOLDERS_MAX) : [];
  return { revisions: await each(places, (path) => acquired(textIn(path), oldest, newest, reader)) };
}

async function acquired(path: string, oldest: number, newest: number, reader: Reader): Promise<number> {
  const entry = parseSequentialPath(path);
  if (entry === undefined || entry.revision < oldest) return 0;
  const { directory: queue, revision: created } = entry;
  const { kind } = queueAt(queue);
  // A semaphore permit is held from the creation of its entry. For a read-write lock the revision is reported
  // as unknown, because it depends on two queues.
  if (kind === "held") return created;
  if (kind === "read" || kind === "write") return 0;
  // The search below relies on entry names being in queue order, which is not true of etcd clients' entries.
  if (await hadEtcdContender(queue, created, reader)) return 0;
  const isFirst = async (revision: number): Promise<boolean> => {
    const { nodes } = await reader.list(queue, { revision, keysOnly: true, limit: 1 });
    return nodes[0]?.path === path;
  };
  let waited = created;
  if (await isFirst(waited)) return waited;
  if (!(await isFirst(newest))) return 0;
  // Binary search works because an entry that reaches the front stays there.
  let held = newest;
  while (held - waited > 1) {
    const middle = Math.floor((waited + held) / 2);
    if (await isFirst(middle)) held = middle;
    else waited = middle;
  }
  return held;
}
