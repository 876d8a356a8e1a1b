// The key layout of a configuration. Every key directly below its directory is a document.

/** The subdirectories of a configuration: its published versions, and its JSON Schema. */
export const configDirectories = { versions: ".versions", schema: ".schema" } as const;

/** The limits of a configuration. */
export const configBounds = {
  /** The maximum number of documents. All of them and the saved version must fit in one transaction. */
  documentsMax: 32,
  /** The number of retained versions: enough for weeks of changes, and small enough to cache. */
  versionsMax: 20,
  /**
   * The maximum total size of the documents as JSON, in UTF-16 units. They must fit in one request together
   * with the saved version.
   */
  unitsMax: 512 * 1024,
} as const;

/** A document's name: valid as a part of a path, and never `__proto__`. */
export const documentName = /^[a-zA-Z0-9][\w-]{0,63}$/;

const successorPrefix = "after-";

/** The paths of a configuration's keys. */
export class ConfigPaths {
  readonly #prefix: string;

  constructor(directory: string) {
    this.#prefix = directory === "/" ? "/" : `${directory}/`;
  }

  get versions(): string {
    return `${this.#prefix}${configDirectories.versions}`;
  }

  get schema(): string {
    return `${this.#prefix}${configDirectories.schema}/json`;
  }

  document(name: string): string {
    return `${this.#prefix}${name}`;
  }

  /** Returns the name of the document stored at `path`, or undefined if the key is not a document. */
  documentAt(path: string): string | undefined {
    const name = path.slice(this.#prefix.length);
    return name === "" || name.includes("/") ? undefined : name;
  }

  /** The path under which the state at an earlier `revision` is saved as a version. */
  version(revision: number): string {
    return `${this.versions}/${String(revision).padStart(16, "0")}`;
  }

  /**
   * The path for the version that follows `revision`. It is written in the publishing transaction, so the
   * entry's mod revision is the new version's revision. A sequential put would include that revision in the
   * key, but cannot share a transaction with deletes of other sequential keys in the same directory.
   */
  successor(revision: number): string {
    return `${this.versions}/${successorPrefix}${revision}`;
  }

  /**
   * Maps the path of each version among the entries to its revision.
   *
   * A published version's revision is normally its entry's mod revision. A restore or an import rewrites the
   * entries, possibly all at one revision. The original revision is then recovered from the key of the next
   * version, which names its predecessor.
   */
  versionRevisions(
    entries: readonly { readonly path: string; readonly modRevision: number }[],
  ): ReadonlyMap<string, number> {
    const revisions = new Map<string, number>();
    const published: { path: string; modRevision: number; follows: number }[] = [];
    for (const { path, modRevision } of entries) {
      if (!path.startsWith(`${this.versions}/`)) continue;
      const name = path.slice(this.versions.length + 1);
      if (name.startsWith(successorPrefix)) {
        published.push({ path, modRevision, follows: Number(name.slice(successorPrefix.length)) || 0 });
      } else if (Number.isSafeInteger(Number(name))) revisions.set(path, Number(name));
    }
    const saved = new Set(revisions.values());
    published.sort((a, b) => a.follows - b.follows);
    for (const [at, { path, modRevision, follows }] of published.entries()) {
      const next = published[at + 1]?.follows ?? modRevision;
      if (modRevision <= next) revisions.set(path, modRevision);
      else revisions.set(path, saved.has(next) ? follows + 1 : next);
    }
    return revisions;
  }
}

/**
 * Returns the configuration directory for a key, assuming that the key is a document or a schema. Returns
 * undefined for a non-path key.
 */
export function configDirectoryOf(path: string): string | undefined {
  if (!path.startsWith("/")) return undefined;
  const schemaSuffix = new ConfigPaths("/").schema;
  return path.slice(0, path.endsWith(schemaSuffix) ? -schemaSuffix.length : path.lastIndexOf("/")) || "/";
}
