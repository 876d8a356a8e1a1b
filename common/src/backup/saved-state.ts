import { queuePositionOf } from "../recipes/lock-queues.js";
import { isRecipeState, progressOf } from "../recipes/recipe-state.js";
import { decodeValue } from "../text-encoding.js";
import type { ExportedKey } from "./exported-key.js";

/** An exported key, and whether the export shows it to be the state of a recipe. */
export interface ClassifiedKey {
  readonly exported: ExportedKey;
  readonly isState: boolean;
}

/** Whether the key was exported with its revisions, and may be a counter or the time of a last run. */
export function mayBeProgress({ origin, leased, value }: ExportedKey): boolean {
  return origin !== undefined && !leased && progressOf(decodeValue(value) ?? "") !== undefined;
}

/**
 * Finds the state of recipes in an export. The record of a job's last run is known only by the job's lock,
 * whose entries follow it, so a key that holds a time is yielded after the keys below it.
 */
export async function* classifyKeys(
  keys: AsyncIterable<ExportedKey> | Iterable<ExportedKey>,
): AsyncGenerator<ClassifiedKey> {
  // Each key here is a prefix of the next, so the length of a path bounds their number.
  const times: { readonly exported: ExportedKey; isState: boolean }[] = [];
  for await (const exported of keys) {
    const { key: path, origin, remainingMs } = exported;
    const passed = times.findIndex(({ exported: { key } }) => key === path || !path.startsWith(key));
    if (passed >= 0) yield* times.splice(passed);
    const text = decodeValue(exported.value) ?? "";
    // A sequential key with a TTL has the form of a lock's entry, but no recipe writes one.
    const entry = { createRevision: 0, lease: 0, ...(remainingMs === undefined && origin), path };
    const lock = queuePositionOf(entry)?.key;
    for (const time of times) time.isState ||= time.exported.key === lock;
    const isState = isRecipeState(entry, text);
    if (origin !== undefined && progressOf(text)?.kind === "time") times.push({ exported, isState });
    else yield { exported, isState };
  }
  yield* times;
}
