import { sameSeen } from "../invariants/same.js";
import type { WatchEventSeen } from "../observation.js";
import type { Watched } from "./watched.js";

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

/** A relist that has delivered something. */
interface Begun extends RelistBase {
  /** The revision of the last event. */
  at: number;
  /** By path, oldest first: what was delivered, and as of which revision; a delete has mod revision 0. */
  readonly delivered: Map<string, Delivery[]>;
}

interface Delivery {
  readonly modRevision: number;
  readonly at: number;
}

/**
 * WATCH, for relists: the synthesized events are the difference between what the watch has delivered and the
 * state at one revision.
 *
 * - There is a reason: history was compacted beyond the next revision due.
 * - A put is the entry of its key at the revision of the event; it is newer than everything delivered, and
 *   comes once.
 * - A delete is for a key that existed as of the last delivery (or, for a watch of deletes only, since then)
 *   and is gone.
 * - At the end of the relist nothing is missing: every newer watched entry was put, and every known key that
 *   is gone was deleted, as far as these kinds are wanted. Compaction may overtake a read; the next one is
 *   then of a newer revision.
 *
 * If the watch starts before the remaining history, the state is compared with the keys that the client said
 * it holds. If it did not say, the servers may be unable to tell which keys are gone: then deletes may be
 * missing, but none may be wrong.
 */
export class RelistCheck {
  readonly #watched: Watched;
  /**
   * The paths that the client reported holding at this revision. Cleared once a relist has been compared with
   * them.
   */
  #said: { readonly paths: ReadonlySet<string>; readonly revision: number } | undefined;
  #begun: Begun | undefined;

  constructor(watched: Watched) {
    this.#watched = watched;
    const { knownPaths, fromRevision = 0 } = watched.opened;
    this.#said =
      knownPaths === undefined ? undefined : { paths: new Set(knownPaths), revision: fromRevision - 1 };
  }

  /** The revision of the difference being delivered; undefined outside a relist. */
  get at(): number | undefined {
    return this.#begun?.at;
  }

  /**
   * Whether the watch may still be at `revision` while it delivers a difference as of a later one: an earlier
   * relist may have ended there, even without an event, or the watch may have started there.
   */
  mayBeSince(revision: number): boolean {
    const begun = this.#begun;
    return begun !== undefined && revision < begun.at && this.#missing(revision, begun) === undefined;
  }

  /** Whether a watch at that revision may find its next changes compacted. */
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

  /** A key missing from the difference up to that revision. */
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

  /** Whether the watch may have known a key that is gone at a revision. */
  #existed(path: string, revision: number, begun: Begun): boolean {
    const before = lastOf(begun, path);
    if (before === undefined ? this.#isKnown(path, begun.revision) : before.modRevision > 0) return true;
    // Puts that the watch does not want are never delivered, and before an unknown start there may have been
    // any.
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

/** The last delivery for a key, as of `upTo` or earlier. */
function lastOf({ delivered }: Begun, path: string, upTo = Number.POSITIVE_INFINITY): Delivery | undefined {
  return delivered.get(path)?.findLast(({ at }) => at <= upTo);
}
