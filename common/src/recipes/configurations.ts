// The key layout of a configuration. Every key directly below its directory is a document.

/** The subdirectories of a configuration: its published versions, and its JSON Schema. */
export const configDirectories = { versions: ".versions", schema: ".schema" } as const;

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

  /** The name of the document at a path of the subtree; undefined for any other key. */
  documentAt(path: string): string | undefined {
    const name = path.slice(this.#prefix.length);
    return name === "" || name.includes("/") ? undefined : name;
  }

  /** The path for a version that is saved after its revision. */
  version(revision: number): string {
    return `${this.versions}/${String(revision).padStart(16, "0")}`;
  }

  /**
   * The path for the version that follows `revision`, written in the transaction that publishes it: the
   * entry's mod revision is the version's revision. A sequential put would have that in its name, but a
   * transaction with one may not delete other sequential keys of the same directory.
   */
  successor(revision: number): string {
    return `${this.versions}/${successorPrefix}${revision}`;
  }

  /** The revision of the version in an entry; undefined for any other key. */
  versionAt(path: string, modRevision: number): number | undefined {
    if (!path.startsWith(`${this.versions}/`)) return undefined;
    const name = path.slice(this.versions.length + 1);
    const revision = name.startsWith(successorPrefix) ? modRevision : Number(name);
    return Number.isSafeInteger(revision) ? revision : undefined;
  }
}
