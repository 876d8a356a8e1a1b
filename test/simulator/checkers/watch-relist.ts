import { sameSeen } from "../invariants/same.ts";
import type { WatchEventSeen } from "../observation.ts";
import type { Watched } from "./watched.ts";

/** The state of a watch before a relist. */
export interface RelistBase {
  /** All changes up to this revision were delivered. */
  readonly revision: number;
  /**
   * The baseline of the relist. `keys`: the keys at that revision. `keys, perhaps`: the same, but the servers
   * may be unable to reconstruct them without history. `unknown`: none, since the revision is only a lower
   * bound of the watch's start.
   */
  readonly knowledge: "keys" | "keys, perhaps" | "unknown";
}

/** A relist that has delivered at least one event. */
interface Begun extends RelistBase {
  /** The revision of the last event. */
  at: number;
  /** The delivered events and their revisions, by path, oldest first. A delete has mod revision 0. */
  readonly delivered: Map<string, Delivery[]>;
}

interface Delivery {
  readonly modRevision: number;
  readonly at: number;
}

/**
 * The WATCH invariant for relists. A relist replaces compacted changes with synthesized events: the
 * difference between what the watch has delivered and the state at one revision.
 *
 * - A relist happens only if the watch's next revision was compacted.
 * - A put carries the key's entry at the event's revision. It is newer than everything delivered, and is sent
 *   once.
 * - A delete is for a key that is gone, but existed at the last delivered revision (or, for a delete-only
 *   watch, since then).
 * - A finished relist has a put for every newer entry and a delete for every known key that is gone, subject
 *   to the event filter. If another compaction interrupts it, it continues at a newer revision.
 *
 * If the watch starts at a compacted revision, the state is compared with the keys that the client supplied.
 * Without them, the servers may not know which keys are gone, so deletes may be missing, but must not be
 * wrong.
 */
export class RelistCheck {
  readonly #watched: Watched;
  /**
   * The `knownPaths` that the client supplied when it opened the watch, and the revision at which they
   * existed. Cleared once a relist has been compared with them.
   */
  #said: { readonly paths: ReadonlySet<string>; readonly revision: number } | undefined;
  #begun: Begun | undefined;

  constructor(watched: Watched) {
    this.#watched = watched;
    const { knownPaths, fromRevision = 0 } = watched.opened;
    this.#said =
      knownPaths === undefined ? undefined : { paths: new Set(knownPaths), revision: fromRevision - 1 };
  }

  /** The revision of the relist in progress; undefined if there is none. */
  get at(): number | undefined {
    return this.#begun?.at;
  }

  /**
   * Whether `revision` is a valid position for the watch during a relist to a later revision. The watch may
   * have started at `revision`, or an earlier, possibly empty, relist may have ended at it.
   */
  mayBeSince(revision: number): boolean {
    const begun = this.#begun;
    return begun !== undefined && revision < begun.at && this.#missing(revision, begun) === undefined;
  }

  /** Whether compaction justifies a relist for a watch at this revision. */
  explained({ revision }: RelistBase): boolean {
    return this.#watched.opened.relist && revision + 1 < this.#watched.history.compactedRevision;
  }

  delivered(event: WatchEventSeen, base: RelistBase): void {
    const { kind, path, revision, entry, previous } = event;
    if (this.#begun === undefined && !this.explained(base)) {
      this.#wrong(event, `was made up, and revision ${base.revision + 1} was not compacted`);
    }
    this.#begun ??= { ...base, at: revision, delivered: new Map() };
    const begun = this.#begun;
    if (revision < begun.at || revision <= begun.revision || revision > this.#watched.history.revision) {
      this.#wrong(event, `was made up after revision ${begun.at}`);
    }
    if (!this.#watched.matches(path) || !this.#watched.wants(kind) || previous !== undefined) {
      this.#wrong(event, "was made up and not asked for");
    }
    begun.at = revision;
    if (
      !sameSeen(this.#watched.history.entryAt(path, revision), entry) ||
      (kind === "put") !== Boolean(entry)
    ) {
      this.#wrong(event, "was made up as it was not");
    }
    const modRevision = entry?.modRevision ?? 0;
    if (entry === undefined) {
      if (!this.#existed(path, revision, begun)) this.#wrong(event, "was not there before");
    } else if (modRevision <= begun.revision || lastOf(begun, path)?.modRevision === modRevision) {
      this.#wrong(event, "was delivered before");
    }
    begun.delivered.set(path, [...(begun.delivered.get(path) ?? []), { modRevision, at: revision }]);
  }

  /**
   * Ends a relist at `upTo`, and checks that it delivered the complete difference to the state at that
   * revision.
   */
  over(upTo: number, base: RelistBase): void {
    const begun = this.#begun ?? { ...base, at: upTo, delivered: new Map() };
    if (upTo < begun.at) {
      this.#watched.wrong(`goes on at revision ${upTo + 1} after the state at ${begun.at}`);
    }
    const missing = this.#missing(upTo, begun);
    if (missing !== undefined) {
      this.#watched.wrong(`left ${missing} out of what it missed up to revision ${upTo}`, {
        missing,
        upTo,
        since: begun.revision,
      });
    }
    this.#begun = undefined;
    this.#said = undefined;
  }

  /** Finds a key for which a relist to `upTo` should have delivered an event, but has not. */
  #missing(upTo: number, begun: Begun): string | undefined {
    if (begun.knowledge === "unknown") return undefined;
    for (const path of this.#watched.keys()) if (this.#misses(path, upTo, begun)) return path;
    return undefined;
  }

  #misses(path: string, upTo: number, begun: Begun): boolean {
    const { history } = this.#watched;
    const entry = history.entryAt(path, upTo);
    const delivered = lastOf(begun, path, upTo);
    if (entry !== undefined) {
      if (!this.#watched.wants("put") || entry.modRevision <= begun.revision) return false;
      return delivered?.modRevision !== entry.modRevision;
    }
    if (!this.#watched.wants("delete")) return false;
    if (delivered !== undefined) return delivered.modRevision > 0;
    return begun.knowledge === "keys" && this.#isKnown(path, begun.revision);
  }

  /**
   * Whether the client could have known of a key that no longer exists at `revision`, which justifies a
   * delete event.
   */
  #existed(path: string, revision: number, begun: Begun): boolean {
    const before = lastOf(begun, path);
    if (before === undefined ? this.#isKnown(path, begun.revision) : before.modRevision > 0) return true;
    // The key may have been created without a delivered event, if the watch filters out puts or its start
    // revision is unknown.
    if (this.#watched.wants("put") && begun.knowledge !== "unknown") return false;
    const since = before?.at ?? begun.revision;
    return this.#watched.history
      .versions(path)
      .some(
        (version) => version.entry !== undefined && version.revision > since && version.revision < revision,
      );
  }

  #isKnown(path: string, revision: number): boolean {
    const { history } = this.#watched;
    const said = this.#said;
    const changed = (from: number): boolean =>
      history.versions(path).some((version) => version.revision > from && version.revision <= revision);
    if (said !== undefined && !changed(said.revision)) return said.paths.has(path);
    return history.entryAt(path, revision) !== undefined;
  }

  #wrong({ kind, path, revision }: WatchEventSeen, what: string): never {
    this.#watched.wrong(`delivered the ${kind} of ${path} at revision ${revision}, which ${what}`, {
      kind,
      path,
      revision,
      base: this.#begun?.revision,
    });
  }
}

/** Returns the last event delivered for a key at or before `upTo`. */
function lastOf({ delivered }: Begun, path: string, upTo = Number.POSITIVE_INFINITY): Delivery | undefined {
  return delivered.get(path)?.findLast(({ at }) => at <= upTo);
}
