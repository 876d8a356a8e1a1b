import { type ConfigEntry, type ConfigPaths, documentNamePattern } from "./configurations.ts";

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

/**
 * The retained versions of a configuration, newest first. Each holds all documents, so it is parsed only when
 * it is needed. Malformed ones are left out.
 */
export class StoredVersions implements Iterable<ConfigVersion> {
  readonly #paths: Readonly<ConfigPaths>;
  readonly #entries: readonly ConfigEntry[];
  #ordered: readonly (readonly [entry: ConfigEntry, revision: number])[] | undefined;
  #newest: ConfigVersion | undefined;

  /** `entries` are those of the whole subtree. */
  constructor(paths: Readonly<ConfigPaths>, entries: readonly ConfigEntry[]) {
    this.#paths = paths;
    this.#entries = entries;
  }

  *[Symbol.iterator](): Generator<ConfigVersion, void> {
    for (const [entry, revision] of this.#keys) {
      const version = versionOf(entry, revision);
      if (version !== undefined) yield version;
    }
  }

  get newest(): ConfigVersion | undefined {
    if (this.#newest === undefined) [this.#newest] = this;
    return this.#newest;
  }

  /**
   * The number in the key of the version that follows `revision`: that revision, unless versions that were
   * copied from another cluster have higher numbers. The keys are therefore always in the order of publication.
   */
  numberAfter(revision: number): number {
    return Math.max(revision, (this.#paths.versionNumber(this.#keys[0]?.[0].path ?? "") ?? -1) + 1);
  }

  /** The paths of the versions other than the newest `count`. */
  pathsBeyond(count: number): string[] {
    return this.#keys.flatMap(([entry]) => (isWellFormed(entry) ? entry.path : [])).slice(count);
  }

  /** The last revision at which a version was written, if that is later than `revision`. */
  lastWrittenAfter(revision: number): number | undefined {
    return this.#entries
      .filter(
        ({ path, modRevision }) => modRevision > revision && this.#paths.versionNumber(path) !== undefined,
      )
      .sort((a, b) => b.modRevision - a.modRevision)
      .find(isWellFormed)?.modRevision;
  }

  get #keys(): readonly (readonly [entry: ConfigEntry, revision: number])[] {
    this.#ordered ??= [...this.#paths.versionRevisions(this.#entries)];
    return this.#ordered;
  }
}

/** The entries that are known to be versions. Otherwise a publisher would parse all of them each time. */
const wellFormed = new WeakSet<ConfigEntry>();

function isWellFormed(entry: ConfigEntry): boolean {
  if (!wellFormed.has(entry) && versionOf(entry, 0) !== undefined) wellFormed.add(entry);
  return wellFormed.has(entry);
}

/** Parses a stored version. Returns undefined if the entry is not a version. */
function versionOf(entry: ConfigEntry, revision: number): ConfigVersion | undefined {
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
