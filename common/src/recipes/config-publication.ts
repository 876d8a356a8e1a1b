import type { StoredState } from "./config-state.ts";
import { type ConfigPaths, configBounds } from "./configurations.ts";

/** A transaction on the keys of a configuration. */
export interface ConfigTransaction {
  /** The mod revision that each of these keys must have; 0 if it must not exist. */
  readonly expected: readonly (readonly [path: string, modRevision: number])[];
  /** The keys to write. A key whose text is undefined is deleted. */
  readonly writes: readonly (readonly [path: string, text: string | undefined])[];
}

/** Maps document names to new JSON values. An undefined value deletes the document. */
export type Change = ReadonlyMap<string, unknown>;

/** Returns the documents that result from applying a change, omitting any that are not valid JSON. */
export function valuesAfter(stored: StoredState, change: Change = new Map()): Map<string, unknown> {
  const values = new Map([...stored.documents].map(([name, { value }]) => [name, value]));
  for (const [name, value] of change) values.set(name, value);
  return new Map([...values].filter(([, value]) => value !== undefined));
}

/**
 * Builds the transaction that applies a change if the stored state is unchanged, and saves the result as a
 * version. It also saves the previous state if that was written directly instead of being published. Returns
 * a reason instead if the configuration would be too large.
 */
export function publication(
  paths: ConfigPaths,
  stored: StoredState,
  change: Change,
  note: string | undefined,
): ConfigTransaction | { readonly tooLarge: string } {
  const { documentsMax, jsonLengthMax, versionsMax } = configBounds;
  const after = valuesAfter(stored, change);
  const names = new Set([...stored.documents.keys(), ...change.keys()]);
  const kept = stateText(after, note);
  if (names.size > documentsMax) return tooLarge(`${names.size} documents`, documentsMax);
  if (kept.length > jsonLengthMax) return tooLarge(`${kept.length} characters`, jsonLengthMax);
  const writes = [...change].map(([name, value]): [string, string | undefined] => [
    paths.document(name),
    documentText(value),
  ]);
  const nextNumber = stored.versions.numberAfter(stored.revision);
  writes.push([paths.successor(nextNumber), kept]);
  const last = stored.versions.newest;
  const isValid = stored.documents.size > 0 && stored.issues.length === 0;
  // A copy writes documents and versions at the same revision, whether or not they are equal.
  const isSaved =
    last?.revision === stored.revision &&
    [...stored.documents].every(
      ([name, { value }]) => JSON.stringify(value) === JSON.stringify(last.documents[name]),
    );
  const keepsPresent = isValid && !isSaved;
  if (keepsPresent) {
    writes.push([paths.version(nextNumber), stateText(valuesAfter(stored), undefined)]);
  }
  // Delete the oldest versions to make room.
  const added = keepsPresent ? 2 : 1;
  for (const path of stored.versions.pathsBeyond(versionsMax - added)) writes.push([path, undefined]);
  return { expected: unchanged(paths, stored, names), writes };
}

/**
 * Builds the transaction that sets or removes the schema, provided the documents have not changed since they
 * were validated.
 */
export function schemaChange(
  paths: ConfigPaths,
  stored: StoredState,
  schema: object | undefined,
): ConfigTransaction {
  return {
    expected: unchanged(paths, stored, stored.documents.keys()),
    writes: [[paths.schema, documentText(schema)]],
  };
}

/**
 * The conditions that the named documents and the schema are unchanged, and that no other document has been
 * published.
 */
function unchanged(
  paths: ConfigPaths,
  { documents, revision, versions, schema }: StoredState,
  names: Iterable<string>,
): ConfigTransaction["expected"] {
  return [
    ...Array.from(names, (name) => [paths.document(name), documents.get(name)?.modRevision ?? 0] as const),
    [paths.successor(versions.numberAfter(revision)), 0],
    [paths.schema, schema?.modRevision ?? 0],
  ];
}

/** Serializes a document as indented JSON, which is easier to read, edit and diff. */
function documentText(value: unknown): string | undefined {
  return value === undefined ? undefined : `${JSON.stringify(value, undefined, 2)}\n`;
}

function stateText(documents: ReadonlyMap<string, unknown>, note: string | undefined): string {
  return JSON.stringify({ note, documents: Object.fromEntries(documents) });
}

function tooLarge(what: string, max: number): { readonly tooLarge: string } {
  return {
    tooLarge: `the configuration would have ${what} (at most ${max}); split it into two configurations`,
  };
}

/** Builds a change that restores the documents of an earlier version and deletes all others. */
export function rollbackChange(stored: StoredState, documents: Readonly<Record<string, unknown>>): Change {
  const deleted = [...stored.documents.keys()].map((name) => [name, undefined] as const);
  return new Map<string, unknown>([...deleted, ...Object.entries(documents)]);
}
