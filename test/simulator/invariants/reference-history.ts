import type { LogEntry } from "../../../server/src/raft/index.ts";
import type { Applied, Change, Entry } from "../../../server/src/state-machine/index.ts";
import { sameEntry } from "./same.ts";
import { violated } from "./violation.ts";

/** One log entry as the first node applied it. */
export interface AppliedEntry {
  readonly entry: LogEntry;
  readonly outcome: Applied;
  /** The store's revision after the entry was applied. */
  readonly revision: number;
  /** Simulation time at which the entry was first applied. */
  readonly trueMs: number;
}

/**
 * The history according to the first node to apply each entry. Every other node, watch and response is
 * checked against it. It keeps the whole run: entries, changes and every version of every key.
 */
export class ReferenceHistory {
  readonly changes: Change[] = [];
  /** The existing keys. */
  readonly live = new Map<string, Entry>();
  readonly #entries: AppliedEntry[] = [];
  readonly #versions = new Map<string, Change[]>();
  // For each revision, the index of its first change in `changes`, and when it was first applied. Revision 0
  // has no change.
  readonly #firstChange: number[] = [0];
  readonly #appliedMs: number[] = [0];
  #compactedRevision = 0;

  /** Index of the last entry applied on any node. */
  get index(): number {
    return this.#entries.length;
  }

  /** The highest revision on any node. */
  get revision(): number {
    return this.#firstChange.length - 1;
  }

  /** The lowest readable revision of the newest state. */
  get compactedRevision(): number {
    return this.#compactedRevision;
  }

  /** Returns the applied entry at `index`. */
  entry(index: number): AppliedEntry | undefined {
    return this.#entries[index - 1];
  }

  /** Records the changes of the next command. */
  addChanges(changes: readonly Change[], trueMs: number): void {
    for (const change of changes) this.#addChange(change, trueMs);
  }

  /** Advances the history to `revision` without recording any changes. */
  raise(revision: number, trueMs: number): void {
    while (this.revision < revision) {
      this.#firstChange.push(this.changes.length);
      this.#appliedMs.push(trueMs);
    }
  }

  /** Records the next entry, whose changes were already recorded. */
  addEntry(entry: LogEntry, outcome: Applied, compactedRevision: number, trueMs: number): void {
    this.#compactedRevision = compactedRevision;
    this.#entries.push({ entry, outcome, revision: this.revision, trueMs });
  }

  /** Returns the time at which a revision was first applied, or undefined for a future revision. */
  appliedMs(revision: number): number | undefined {
    return this.#appliedMs[revision];
  }

  /** Returns the position in `changes` of the first change at or after `revision`. */
  positionOf(revision: number): number {
    return this.#firstChange[Math.max(0, revision)] ?? this.changes.length;
  }

  /** Returns every key that ever existed. */
  keys(): Iterable<string> {
    return this.#versions.keys();
  }

  /** Returns all versions of a key in order, including deletions. */
  versions(key: string): readonly Change[] {
    return this.#versions.get(key) ?? [];
  }

  /** Returns the change made to `key` at exactly `revision`, if any. */
  changeAt(key: string, revision: number): Change | undefined {
    const version = this.#latest(key, revision);
    return version?.revision === revision ? version : undefined;
  }

  /** Returns a key's entry as of `revision`, or undefined if the key did not exist then. */
  entryAt(key: string, revision: number): Entry | undefined {
    return this.#latest(key, revision)?.entry;
  }

  /** Returns the revision of the first change to `key` after `revision`, or undefined if there is none. */
  supersededAt(key: string, revision: number): number | undefined {
    const versions = this.versions(key);
    return versions[countUpTo(versions, revision)]?.revision;
  }

  #latest(key: string, revision: number): Change | undefined {
    const versions = this.versions(key);
    return versions[countUpTo(versions, revision) - 1];
  }

  /**
   * Records a change. Revisions must increase by one per transaction, and the change must follow from the
   * key's previous version.
   */
  #addChange(change: Change, trueMs: number): void {
    const { key, revision, entry } = change;
    if (revision === this.revision + 1) {
      this.#firstChange.push(this.changes.length);
      this.#appliedMs.push(trueMs);
    } else if (revision !== this.revision || revision === 0) {
      violated("LIN", `a change of ${key} has revision ${revision} after ${this.revision}`, {
        key,
        revision,
      });
    }
    const before = this.live.get(key);
    if (!sameEntry(before, change.previous)) {
      violated("LIN", `the change of ${key} at revision ${revision} follows a version that was not current`, {
        key,
        revision,
        current: before?.modRevision,
        previous: change.previous?.modRevision,
      });
    }
    if (entry !== undefined) checkContinues(before, entry, revision);
    else if (before === undefined) violated("LIN", `${key} is deleted and did not exist`, { key, revision });
    this.changes.push(change);
    const versions = this.#versions.get(key);
    if (versions === undefined) this.#versions.set(key, [change]);
    else versions.push(change);
    if (entry === undefined) this.live.delete(key);
    else this.live.set(key, entry);
  }
}

function checkContinues(before: Entry | undefined, entry: Entry, revision: number): void {
  const createRevision = before === undefined ? revision : before.createRevision;
  const version = before === undefined ? 1 : before.version + 1;
  if (entry.modRevision === revision && entry.createRevision === createRevision && entry.version === version)
    return;
  violated("LIN", `${entry.key} at revision ${revision} does not continue the version before`, {
    key: entry.key,
    revision,
    found: [entry.createRevision, entry.modRevision, entry.version],
    expected: [createRevision, revision, version],
  });
}

/** Counts the versions at or before `revision`. */
function countUpTo(versions: readonly Change[], revision: number): number {
  const last = versions.at(-1);
  if (last === undefined || last.revision <= revision) return versions.length;
  let low = 0;
  let high = versions.length - 1;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((versions[middle]?.revision ?? 0) <= revision) low = middle + 1;
    else high = middle;
  }
  return low;
}
