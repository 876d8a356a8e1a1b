import type { SchemaIssue } from "./config-schema.js";
import { type ConfigPaths, documentNamePattern } from "./configurations.js";

/** A key of a configuration's subtree. */
export interface ConfigEntry {
  readonly path: string;
  readonly modRevision: number;
  readonly timeMs?: number | undefined;
  readonly user?: string | undefined;
  text(): string;
  /** Throws if the value is not JSON. */
  json(): unknown;
}

/** A retained version of a configuration, with every document as it was published. */
export interface ConfigVersion {
  readonly revision: number;
  /** The note given when it was published. */
  readonly note: string | undefined;
  /** When it was published, or else restored or imported; see `Entry.timeMs`. */
  readonly timeMs: number | undefined;
  /** Who did so; empty if unknown. */
  readonly user: string;
  readonly documents: Readonly<Record<string, unknown>>;
}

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
  /**
   * The number in the key of the next version: `revision`, unless versions that were copied from another
   * cluster have higher numbers. The keys are therefore always in the order of publication.
   */
  readonly nextNumber: number;
  readonly documents: ReadonlyMap<string, StoredDocument>;
  /** The issues of documents that are not valid JSON. */
  readonly issues: readonly SchemaIssue[];
  /**
   * The names of those that the last version lacks. They may be plain text that no reader has a schema for,
   * so they block no publication.
   */
  readonly textKeys: readonly string[];
  /** The retained versions, newest first. They are parsed on first use, since each holds all documents. */
  readonly versions: readonly ConfigVersion[];
  /** The path of each retained version, by revision. */
  readonly versionPaths: ReadonlyMap<number, string>;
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
  const versionEntries = new Map<string, ConfigEntry>();
  let revision = 0;
  let schema: StoredSchema | undefined;
  const revisions = paths.versionRevisions(entries);
  for (const entry of entries) {
    const { path, modRevision } = entry;
    const name = paths.documentAt(path);
    if (revisions.has(path)) versionEntries.set(path, entry);
    else if (path === paths.schema) schema = { text: entry.text(), modRevision };
    else if (name !== undefined) {
      documents.set(name, { value: jsonOf(name, entry, issues), modRevision });
      revision = Math.max(revision, modRevision);
    }
  }
  // A version is newer than all documents if its publication has only deleted some.
  for (const entry of versionEntries.values()) {
    if (entry.modRevision > revision && versionOf(entry, 0) !== undefined) revision = entry.modRevision;
  }
  const versionPaths = new Map(revisions.entries().map(([path, each]) => [each, path]));
  let parsed: readonly ConfigVersion[] | undefined;
  const versions = (): readonly ConfigVersion[] => {
    parsed ??= [...revisions].flatMap(([path, each]) => versionOf(versionEntries.get(path), each) ?? []);
    return parsed;
  };
  const [newest = ""] = revisions.keys();
  const nextNumber = Math.max(revision, (paths.versionNumber(newest) ?? -1) + 1);
  const textKeys = issues.flatMap(({ document }) =>
    document in (versions()[0]?.documents ?? {}) ? [] : document,
  );
  const { timeMs, user = "" } = entries.find(({ modRevision }) => modRevision === revision) ?? {};
  const lastChange = { timeMs, user };
  return {
    revision,
    lastChange,
    nextNumber,
    documents,
    issues,
    textKeys,
    get versions() {
      return versions();
    },
    versionPaths,
    schema,
  };
}

function jsonOf(document: string, entry: ConfigEntry, issues: SchemaIssue[]): unknown {
  try {
    return entry.json();
  } catch (error) {
    issues.push({ document, path: [], message: String(error) });
    return undefined;
  }
}

/** Parses a stored version. Returns undefined if the entry is not a version. */
function versionOf(entry: ConfigEntry | undefined, revision: number): ConfigVersion | undefined {
  if (entry === undefined) return undefined;
  try {
    const stored = entry.json();
    if (!isStoredVersion(stored)) return undefined;
    const documents = Object.entries(stored.documents).filter(([name]) => documentNamePattern.test(name));
    const { timeMs, user = "" } = entry;
    return { revision, note: stored.note, timeMs, user, documents: Object.fromEntries(documents) };
  } catch {
    // Ignore a malformed version, which was written manually and cannot be used for a rollback.
    return undefined;
  }
}

function isStoredVersion(value: unknown): value is Pick<ConfigVersion, "note" | "documents"> {
  if (typeof value !== "object" || value === null || !("documents" in value)) return false;
  const { documents } = value;
  return typeof documents === "object" && documents !== null && !Array.isArray(documents);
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
