import type { SchemaIssue } from "./config-schema.ts";
import { type ConfigVersion, StoredVersions } from "./config-versions.ts";
import type { ConfigEntry, ConfigPaths } from "./configurations.ts";

/** A document as it is stored. */
export interface StoredDocument {
  /** Undefined if it is not valid JSON. */
  readonly value: unknown;
  readonly modRevision: number;
}

/** All stored data of a configuration at one revision. */
export interface StoredState {
  /** The revision of its last change. */
  readonly revision: number;
  /** The time and the author of that change. */
  readonly lastChange: Pick<ConfigVersion, "timeMs" | "user">;
  readonly documents: ReadonlyMap<string, StoredDocument>;
  /** The issues of documents that are not valid JSON. */
  readonly issues: readonly SchemaIssue[];
  /**
   * The names of those that the last version lacks. They may be plain text that no reader has a schema for,
   * so they block no publication.
   */
  readonly textKeys: readonly string[];
  readonly versions: StoredVersions;
  /** The schema that published documents must satisfy. */
  readonly schema: StoredSchema | undefined;
}

/** A JSON Schema as it is stored. */
export interface StoredSchema {
  readonly text: string;
  readonly modRevision: number;
}

/** Reads the entries of the subtree, and ignores those that are neither documents nor versions. */
export function readStoredState(paths: Readonly<ConfigPaths>, entries: readonly ConfigEntry[]): StoredState {
  const documents = new Map<string, StoredDocument>();
  const issues: SchemaIssue[] = [];
  let revision = 0;
  let schema: StoredSchema | undefined;
  for (const entry of entries) {
    const { path, modRevision } = entry;
    if (path === paths.schema) schema = { text: entry.text(), modRevision };
    const name = paths.documentAt(path);
    if (name === undefined) continue;
    documents.set(name, { value: jsonOf(name, entry, issues), modRevision });
    revision = Math.max(revision, modRevision);
  }
  const versions = new StoredVersions(paths, entries);
  // A version is newer than all documents if its publication has only deleted some.
  revision = versions.lastWrittenAfter(revision) ?? revision;
  const textKeys = issues.flatMap(({ document }) =>
    document in (versions.newest?.documents ?? {}) ? [] : document,
  );
  const { timeMs, user = "" } = entries.find(({ modRevision }) => modRevision === revision) ?? {};
  return { revision, lastChange: { timeMs, user }, documents, issues, textKeys, versions, schema };
}

function jsonOf(document: string, entry: ConfigEntry, issues: SchemaIssue[]): unknown {
  try {
    return entry.json();
  } catch (error) {
    issues.push({ document, path: [], message: String(error) });
    return undefined;
  }
}

/**
 * The values that stand in for documents which are not `present`. `earlier` are all of a reader's values when
 * it enters a new history, and then those that it still keeps: nobody can tell when a restore is complete.
 */
export function keptValues(earlier: Values | undefined, present: Values): Values {
  return new Map([...(earlier ?? [])].filter(([name]) => !present.has(name)));
}

/** The values of documents, by name. */
export type Values = ReadonlyMap<string, unknown>;
