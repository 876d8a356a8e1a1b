import type { JsonObject } from "@bufbuild/protobuf";
import { parseSequentialPath, queueAt } from "@quorate/common/recipes/lock-queues";
import type { StateReader } from "../../operations/state-reader.js";
import type { Reader } from "./console-client.js";
import { hadEtcdContender } from "./held-entries.js";
import { textIn } from "./json-request.js";
import { each } from "./pacing.js";

/** Holders in one answer: each takes up to some thirty short reads. */
const HOLDERS_MAX = 200;

/**
 * The revisions at which the holders at these places in the queues of locks or elections got them: that of
 * the place itself, or that at which the last one before it left. 0 where that is not known.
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
  // A permit makes a place of its own. Readers and writers wait for the places of both their queues.
  if (kind === "held") return created;
  if (kind === "read" || kind === "write") return 0;
  // The search below compares names, and those of etcd clients do not show their order.
  if (await hadEtcdContender(queue, created, reader)) return 0;
  const isFirst = async (revision: number): Promise<boolean> => {
    const { nodes } = await reader.list(queue, { revision, keysOnly: true, limit: 1 });
    return nodes[0]?.path === path;
  };
  let waited = created;
  if (await isFirst(waited)) return waited;
  if (!(await isFirst(newest))) return 0;
  // Who is first stays first: all who come later are behind.
  let held = newest;
  while (held - waited > 1) {
    const middle = Math.floor((waited + held) / 2);
    if (await isFirst(middle)) held = middle;
    else waited = middle;
  }
  return held;
}
