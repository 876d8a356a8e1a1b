// The key layout of a configuration. Its documents are the keys with a valid name directly below it.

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
  jsonLengthMax: 512 * 1024,
} as const;

/** A document's name: valid as a part of a path, and never `__proto__`. */
export const documentNamePattern = /^[a-zA-Z0-9][\w-]{0,63}$/;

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
    return documentNamePattern.test(name) ? name : undefined;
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

  /** The number in the name of a version's key; undefined for any other key. */
  versionNumber(path: string): number | undefined {
    if (!path.startsWith(`${this.versions}/`)) return undefined;
    const number = Number(path.slice(this.versions.length + 1).replace(successorPrefix, ""));
    return Number.isSafeInteger(number) ? number : undefined;
  }

  /**
   * Maps each version among the entries to a distinct revision, newest version first.
   *
   * A published version's revision is normally its entry's mod revision. A restore or an import rewrites the
   * entries, possibly all at one revision. The original revision is then recovered from the key of the next
   * version, which names its predecessor. It only identifies the version: this cluster may not have reached
   * it.
   */
  versionRevisions<Entry extends { readonly path: string; readonly modRevision: number }>(
    entries: readonly Entry[],
  ): ReadonlyMap<Entry, number> {
    const versions = entries.flatMap((entry) => {
      const number = this.versionNumber(entry.path);
      return number === undefined
        ? []
        : { entry, number, isPublished: entry.path === this.successor(number) };
    });
    versions.sort((a, b) => b.number - a.number || Number(b.isPublished) - Number(a.isPublished));
    const revisions = new Map<Entry, number>();
    const taken = new Set<number>();
    for (const [at, { entry, number, isPublished }] of versions.entries()) {
      const next = versions[at - 1]?.number ?? entry.modRevision;
      const candidates = isPublished ? [Math.min(entry.modRevision, next), next] : [number];
      let revision = candidates.find((each) => !taken.has(each)) ?? number + 1;
      while (taken.has(revision)) revision += 1;
      taken.add(revision);
      revisions.set(entry, revision);
    }
    return revisions;
  }
}

/**
 * Returns the configuration directory for a key, assuming that the key is a document or a schema. Returns
 * undefined if it can be neither.
 */
export function configDirectoryOf(path: string): string | undefined {
  if (!path.startsWith("/")) return undefined;
  const schemaSuffix = new ConfigPaths("/").schema;
  if (path.endsWith(schemaSuffix)) return path.slice(0, -schemaSuffix.length) || "/";
  const slash = path.lastIndexOf("/");
  return documentNamePattern.test(path.slice(slash + 1)) ? path.slice(0, slash) || "/" : undefined;
}

/** Returns the configuration to which a saved version or a schema belongs; undefined for any other key. */
export function configOfKey(path: string): string | undefined {
  const directory = /^(.*)\/(?:\.versions\/[^/]+|\.schema\/json)$/s.exec(path)?.[1];
  return directory === "" ? "/" : directory;
}
