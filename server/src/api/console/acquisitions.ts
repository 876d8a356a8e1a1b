import type { JsonObject } from "@bufbuild/protobuf";
import { eachLimited } from "#common/recipes/each-limited";
import { acquisitionOf, type ListQueue } from "#common/recipes/lock-holders";
import { parseSequentialPath } from "#common/recipes/lock-queues";
import type { StateReader } from "../../operations/state-reader.ts";
import type { Reader } from "./console-client.ts";
import { textIn } from "./json-request.ts";
import { queuedEntry } from "./locks.ts";

/** Maximum holders per response. Each takes up to about thirty short reads. */
const HOLDERS_MAX = 200;

/** Returns the Unix time in milliseconds at which each queue entry acquired its lock; 0 if that is unknown. */
export async function acquisitions(
  { paths }: JsonObject,
  reader: Reader,
  state: Pick<StateReader, "afterApply">,
): Promise<JsonObject> {
  const [oldest, newest] = await state.afterApply((view) => [view.compactedRevision, view.revision] as const);
  const places = Array.isArray(paths) ? paths.slice(0, HOLDERS_MAX) : [];
  const list: ListQueue = async (queue, options) => {
    const { nodes, more } = await reader.list(queue, { ...options, keysOnly: true });
    return { nodes: nodes.map(({ path, entry }) => ({ path, entry: entry && queuedEntry(entry) })), more };
  };
  const acquiredMs = async (path: string): Promise<number> => {
    if ((parseSequentialPath(path)?.revision ?? 0) < oldest) return 0;
    const change = await acquisitionOf(path, newest, list);
    if (change === undefined) return 0;
    return state.afterApply((view) => view.timeOf(change.revision) ?? 0);
  };
  return { timesMs: await eachLimited(places, (path) => acquiredMs(textIn(path))) };
}
