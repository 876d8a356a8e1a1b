import type { ConfigPaths } from "#common/recipes/configurations";
import { bounds } from "../../bounds.js";
import { TooLarge } from "../../errors/quorate-error.js";
import { compare } from "../../kv/compare.js";
import { op } from "../../kv/op.js";
import type { TxnCompare, TxnOp, TxnSpec } from "../../kv/txn.js";
import type { JsonSchema } from "./schemas.js";
import type { StoredState } from "./stored-state.js";

/** Documents by name, as JSON values; undefined for those to delete. */
export type Change = ReadonlyMap<string, unknown>;

/** The documents after a change, without those that are not valid JSON. */
export function changed(stored: StoredState, change: Change = new Map()): Map<string, unknown> {
  const values = new Map([...stored.documents].map(([name, { value }]) => [name, value]));
  for (const [name, value] of change) values.set(name, value);
  return new Map([...values].filter(([, value]) => value !== undefined));
}

/**
 * The transaction that applies a change, if the stored state is still the same, and keeps the resulting
 * state. It also keeps the state before, if that was not published but made by other means. Throws TooLarge.
 */
export function publication(
  paths: ConfigPaths,
  stored: StoredState,
  change: Change,
  note: string | undefined,
): TxnSpec {
  const after = changed(stored, change);
  const names = new Set([...stored.documents.keys(), ...change.keys()]);
  const kept = stateText(after, note);
  if (names.size > bounds.configDocumentsMax) refuse(`${names.size} documents`, bounds.configDocumentsMax);
  if (kept.length > bounds.configUnitsMax) refuse(`${kept.length} characters`, bounds.configUnitsMax);
  const then: TxnOp[] = [...change].map(([name, value]) => {
    const path = paths.document(name);
    return value === undefined ? op.delete(path) : op.put(path, documentText(value));
  });
  then.push(op.put(paths.successor(stored.revision), kept));
  const [last] = stored.versions;
  const isWhole = stored.documents.size > 0 && stored.issues.length === 0;
  const keepsPresent = isWhole && last?.revision !== stored.revision;
  if (keepsPresent) {
    then.push(op.put(paths.version(stored.revision), stateText(changed(stored), undefined)));
  }
  // Delete the oldest versions to make room.
  const added = keepsPresent ? 2 : 1;
  for (const { revision } of stored.versions.slice(bounds.configVersionsMax - added)) {
    const path = stored.versionPaths.get(revision);
    if (path !== undefined) then.push(op.delete(path));
  }
  return { compares: unchanged(paths, stored, names), then };
}

/** The transaction that keeps a schema, or none, if the documents are still those that were checked by it. */
export function schemaChange(
  paths: ConfigPaths,
  stored: StoredState,
  schema: JsonSchema | undefined,
): TxnSpec {
  const change = schema === undefined ? op.delete(paths.schema) : op.put(paths.schema, documentText(schema));
  return { compares: unchanged(paths, stored, stored.documents.keys()), then: [change] };
}

/**
 * That the named documents and the schema are as stored, and that nobody has published a document that is
 * unknown here.
 */
function unchanged(
  paths: ConfigPaths,
  { documents, revision, schema }: StoredState,
  names: Iterable<string>,
): TxnCompare[] {
  return [
    ...Array.from(names, (name) =>
      compare.modRevision(paths.document(name)).equals(documents.get(name)?.modRevision ?? 0),
    ),
    compare.modRevision(paths.successor(revision)).equals(0),
    compare.modRevision(paths.schema).equals(schema?.modRevision ?? 0),
  ];
}

/** Indented, for people who read, edit and compare it. */
function documentText(value: unknown): string {
  return `${JSON.stringify(value, undefined, 2)}\n`;
}

function stateText(documents: ReadonlyMap<string, unknown>, note: string | undefined): string {
  return JSON.stringify({ note, documents: Object.fromEntries(documents) });
}

function refuse(what: string, max: number): never {
  throw new TooLarge(
    `publish: the configuration would have ${what} (at most ${max}); split it into two configurations`,
  );
}
