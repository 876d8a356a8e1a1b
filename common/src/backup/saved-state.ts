import { type KeyRole, roleOf } from "../recipes/recipe-state.ts";
import type { ExportedKey } from "./exported-key.ts";

/** An exported key, and what the export shows it to be. */
export interface ClassifiedKey {
  readonly exported: ExportedKey;
  readonly role: KeyRole;
}

/** Classifies a key by itself, without the record that may follow it. */
export function classifyKey(exported: ExportedKey): ClassifiedKey & { readonly recordOf?: string } {
  const { key: path, value, origin, remainingMs } = exported;
  // A sequential key with a TTL has the form of a lock's entry, but no recipe writes one.
  const entry = { createRevision: 0, lease: 0, ...(remainingMs === undefined && origin), path };
  return { exported, ...roleOf(entry, value) };
}

/**
 * Finds the keys of recipes among keys in order. The key of a job, `ids` or `once` is known by a record below it,
 * so a key is yielded after the keys below it.
 */
export async function* classifyKeys(
  keys: AsyncIterable<ExportedKey> | Iterable<ExportedKey>,
): AsyncGenerator<ClassifiedKey> {
  // Each key here is a prefix of the next, so the length of a path bounds their number.
  const open: { readonly exported: ExportedKey; role: KeyRole }[] = [];
  for await (const exported of keys) {
    const passed = open.findIndex(({ exported: { key } }) => !mayPrecedeRecord(key, exported.key));
    if (passed >= 0) for (const classified of open.splice(passed)) yield classified;
    const classified = classifyKey(exported);
    for (const each of open) if (each.exported.key === classified.recordOf) each.role = classified.role;
    open.push(classified);
  }
  yield* open;
}

/** Whether keys below `key` may still follow `path`. `KEY-2` sorts between `KEY` and `KEY/…`. */
function mayPrecedeRecord(key: string, path: string): boolean {
  return path.startsWith(key) && path !== key && path.charAt(key.length) <= "/";
}
