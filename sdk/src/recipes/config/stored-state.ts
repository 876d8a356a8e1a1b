import type { DocumentIssue } from "../../errors/quorate-error.js";
import type { Entry } from "../../kv/entry.js";

/** The folder of a configuration's kept states, below its directory. */
const versionsFolder = ".versions";
/** The path of a configuration's schema, below its directory. What is directly there would be a document. */
const schemaPath = ".schema/json";

/** A state of a configuration that is kept: every document as it was published. */
export interface ConfigVersion {
  readonly revision: number;
  /** The note given when it was published. */
  readonly note: string | undefined;
  readonly documents: Readonly<Record<string, unknown>>;
}

/** A document as it is stored. */
export interface StoredDocument {
  /** Undefined if it is not valid JSON. */
  readonly value: unknown;
  readonly modRevision: number;
}

/** Everything stored of a configuration, at one revision. */
export interface StoredState {
  /** The revision of its last change. */
  readonly revision: number;
  readonly documents: ReadonlyMap<string, StoredDocument>;
  /** The issues of documents that are not valid JSON. */
  readonly issues: readonly DocumentIssue[];
  /** The states that are kept, newest first. */
  readonly versions: readonly ConfigVersion[];
  /** The path of each of them, by revision. */
  readonly versionPaths: ReadonlyMap<number, string>;
  /** The schema that all who publish keep to. */
  readonly schema: StoredSchema | undefined;
}

/** A JSON Schema as it is stored. */
export interface StoredSchema {
  readonly text: string;
  readonly modRevision: number;
}

/** The paths of a configuration's parts. */
export class ConfigPaths {
  readonly #prefix: string;

  constructor(directory: string) {
    this.#prefix = directory === "/" ? "/" : `${directory}/`;
  }

  get #versions(): string {
    return `${this.#prefix}${versionsFolder}`;
  }

  document(name: string): string {
    return `${this.#prefix}${name}`;
  }

  get schema(): string {
    return `${this.#prefix}${schemaPath}`;
  }

  /** The path for a state of an earlier revision. */
  version(revision: number): string {
    return `${this.#versions}/${String(revision).padStart(16, "0")}`;
  }

  /**
   * The path for the state that follows `revision`, stored as part of its own change: the entry's mod
   * revision is the state's revision. A sequential put would have that in its name, but a transaction with
   * one may not delete other sequential keys of the same folder.
   */
  successor(revision: number): string {
    return `${this.#versions}/after-${revision}`;
  }

  /** Reads the entries of the subtree, and ignores those that are neither documents nor versions. */
  read(entries: readonly Entry[]): StoredState {
    const documents = new Map<string, StoredDocument>();
    const issues: DocumentIssue[] = [];
    const versions: ConfigVersion[] = [];
    const versionPaths = new Map<number, string>();
    let revision = 0;
    let schema: StoredSchema | undefined;
    for (const entry of entries) {
      const { path, modRevision } = entry;
      const name = path.slice(this.#prefix.length);
      const version = versionOf(entry, this.#versions);
      if (version !== undefined) {
        versions.push(version);
        versionPaths.set(version.revision, path);
        revision = Math.max(revision, version.revision);
      } else if (name === schemaPath) schema = { text: entry.text(), modRevision };
      else if (name !== "" && !name.includes("/")) {
        documents.set(name, { value: jsonOf(name, entry, issues), modRevision });
        revision = Math.max(revision, modRevision);
      }
    }
    versions.sort((a, b) => b.revision - a.revision);
    return { revision, documents, issues, versions, versionPaths, schema };
  }
}

function jsonOf(document: string, entry: Entry, issues: DocumentIssue[]): unknown {
  try {
    return entry.json();
  } catch (error) {
    issues.push({ document, path: [], message: String(error) });
    return undefined;
  }
}

/** A version as it is stored; undefined for any other entry. */
function versionOf(entry: Entry, folder: string): ConfigVersion | undefined {
  if (!entry.path.startsWith(`${folder}/`)) return undefined;
  const name = entry.path.slice(folder.length + 1);
  const revision = name.startsWith("after-") ? entry.modRevision : Number(name);
  try {
    const stored = entry.json();
    if (!isStoredVersion(stored) || !Number.isSafeInteger(revision)) return undefined;
    return { revision, note: stored.note, documents: stored.documents };
  } catch {
    // Written by hand, and of no use for a rollback.
    return undefined;
  }
}

function isStoredVersion(value: unknown): value is Omit<ConfigVersion, "revision"> {
  if (typeof value !== "object" || value === null || !("documents" in value)) return false;
  const { documents } = value;
  return typeof documents === "object" && documents !== null && !Array.isArray(documents);
}
