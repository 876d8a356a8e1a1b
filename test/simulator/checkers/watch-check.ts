import { type Change, timeOfChange } from "../../../server/src/state-machine/index.ts";
import type { ReferenceHistory } from "../invariants/reference-history.ts";
import { sameSeen, sameTime, userOf } from "../invariants/same.ts";
import type { WatchEventSeen } from "../observation.ts";
import { type RelistBase, RelistCheck } from "./watch-relist.ts";
import { kindOf, type Opened, Watched } from "./watched.ts";

/**
 * A watch that is streaming changes. It has delivered all changes before revision `reached`, and some or all
 * of that revision.
 */
interface Changes {
  readonly kind: "changes";
  /** The index in the history from which to search for the next expected change. */
  readonly position: number;
  readonly reached: number;
}

/** The state of a watch. */
type Stage =
  /** The start revision cannot be inferred yet from the delivered events. */
  | { readonly kind: "starting" }
  /** The entries of the snapshot at this revision are being delivered. */
  | { readonly kind: "initial"; readonly revision: number; readonly paths: Set<string> }
  | Changes;

/**
 * The WATCH invariant, for one watch:
 *
 * - It delivers every requested change of the watched keys from its start revision on, once, in order and
 *   with the right values. The changes of one revision arrive together. The initial snapshot, if requested,
 *   comes first. Each event is compared with the next expected change in the reference history, so gaps,
 *   duplicates and reordering fail the same check.
 * - A progress mark at revision R follows all requested changes up to R. R is neither below a delivered
 *   revision nor above the current one.
 * - The same holds for a bookmark (the revision to resume from), which must exist once a change was
 *   delivered. It may lag one revision behind the last event only while that revision, or a relist, is
 *   incomplete.
 * - Only a watch that relists after compaction may skip changes, as RelistCheck allows. Such a watch never
 *   fails because of compaction.
 */
export class WatchCheck {
  readonly #watched: Watched;
  readonly #history: ReferenceHistory;
  readonly #relist: RelistCheck;
  /**
   * The highest revision on any node when the watch was opened. A watch without a start revision cannot start
   * earlier.
   */
  readonly #openedRevision: number;
  #stage: Stage;
  /** Whether the watch has received history from its start revision. */
  #served = false;
  /** The first revision delivered by a watch whose start is unknown. */
  #firstRevision: number | undefined;
  #last: { readonly revision: number; readonly trueMs: number } | undefined;

  constructor(opened: Opened, history: ReferenceHistory) {
    this.#watched = new Watched(opened, history);
    this.#history = history;
    this.#relist = new RelistCheck(this.#watched);
    this.#openedRevision = history.revision;
    const { fromRevision } = opened;
    // A watch with a future start revision is positioned at the end of history. Its events are checked
    // against that start revision.
    this.#stage = fromRevision === undefined ? { kind: "starting" } : this.#after(fromRevision - 1);
  }

  /** The client that opened the watch. */
  get client(): string {
    return this.#watched.opened.client;
  }

  delivered(events: readonly WatchEventSeen[], trueMs: number): void {
    for (const event of events) {
      if (event.synthesized) this.#synthesized(event);
      else if (event.initial) this.#initial(event);
      else this.#change(event, trueMs);
    }
  }

  /** Checks a progress mark, which claims that all changes up to a revision were delivered. */
  progressed(revision: number): void {
    const stage = this.#started(revision, `marked revision ${revision}`);
    if (revision < stage.reached || revision > this.#history.revision) {
      this.#watched.wrong(`marked revision ${revision} after revision ${stage.reached}`, { revision });
    }
    this.#passed(stage, revision, `marked revision ${revision}`);
    this.#served = true;
  }

  /** Checks a bookmark: the revision from which a new watch would resume. */
  bookmarked(revision: number | undefined): void {
    if (revision === undefined) {
      if (this.#stage.kind === "changes") this.#watched.wrong("has no bookmark, and was delivered changes");
      return;
    }
    const what = `has bookmark ${revision}`;
    if (revision > this.#history.revision && revision !== (this.#watched.opened.fromRevision ?? 0) - 1) {
      this.#watched.wrong(`${what}, which has not happened`);
    }
    const stage = this.#started(revision, what);
    const at = this.#relist.at;
    const next = this.#watched.nextFrom(stage.position)?.change.revision;
    const isPartial = at === undefined && next === stage.reached;
    if (revision < stage.reached - (isPartial ? 1 : 0)) {
      this.#watched.wrong(`${what}, which falls behind revision ${stage.reached}`, { revision });
    }
    const isUntilRelist = next === undefined || next > revision || this.#relist.mayBeSince(revision);
    const isBeforeRelist = at !== undefined && revision < at && isUntilRelist;
    if (revision >= stage.reached && !isBeforeRelist) this.#passed(stage, revision, what);
  }

  /** Records that the watch failed with this error code, or was cancelled by its client. */
  ended(code: string | undefined): void {
    if (code !== "COMPACTED") return;
    if (this.#watched.opened.relist) this.#watched.wrong("ended as compacted, and was to relist");
    const { revision } = this.#base;
    const next = this.#stage.kind === "starting" && this.#watched.initial ? revision : revision + 1;
    // The compacted revision is the oldest that can be read or watched from, as in etcd.
    if (next < this.#history.compactedRevision) return;
    this.#watched.wrong(`ended as compacted, and revision ${next} was not`, { next });
  }

  /**
   * Checks that no event is missing. Called at the end of a run, after all faults are healed and all events
   * received.
   */
  checkComplete(settledMs: number, servedMsMax: number): void {
    const { eager } = this.#watched.opened;
    const stage = this.#stage;
    if (!eager) {
      if (stage.kind === "initial") this.#checkInitialComplete(stage.revision, stage.paths);
      return;
    }
    if (stage.kind === "starting" && !this.#watched.initial) {
      this.#checkStart(this.#history.revision + 1, settledMs, servedMsMax);
      return;
    }
    if (this.#firstRevision !== undefined) this.#checkStart(this.#firstRevision, settledMs, servedMsMax);
    const { revision } = this.#history;
    this.#passed(this.#started(revision, "delivered no more"), revision, "delivered no more");
  }

  /**
   * The exact start of a watch without a start revision is unknown. But the watch must have started once a
   * settled cluster has had time to serve it, so no change may be missing between then and its first event.
   */
  #checkStart(firstRevision: number, settledMs: number, servedMsMax: number): void {
    const servedMs = Math.max(this.#watched.opened.trueMs, settledMs) + servedMsMax;
    for (let at = this.#history.positionOf(this.#openedRevision + 1); ;) {
      const next = this.#watched.nextFrom(at);
      if (next === undefined || next.change.revision >= firstRevision) return;
      const appliedMs = this.#history.appliedMs(next.change.revision) ?? 0;
      if (appliedMs > servedMs) {
        this.#watched.wrong(`never delivered revision ${next.change.revision}, of when it had to be served`, {
          ...seen(next.change),
          appliedMs,
          servedMs,
        });
      }
      at = next.position + 1;
    }
  }

  #initial(event: WatchEventSeen): void {
    const { revision, path, entry } = event;
    if (this.#stage.kind === "starting" && this.#watched.initial) {
      if (revision < this.#openedRevision || revision > this.#history.revision) {
        this.#watched.wrong(
          `starts with the state at revision ${revision}, and was opened at ${this.#openedRevision}`,
        );
      }
      this.#stage = { kind: "initial", revision, paths: new Set() };
    }
    const stage = this.#stage;
    if (
      stage.kind !== "initial" ||
      stage.revision !== revision ||
      stage.paths.has(path) ||
      !this.#watched.matches(path)
    ) {
      this.#watched.wrong(`delivered an initial entry of ${path} at revision ${revision} out of place`, {
        revision,
        path,
      });
    }
    if (entry === undefined || !sameSeen(this.#history.entryAt(path, revision), entry)) {
      this.#watched.wrong(`delivered what ${path} was not at revision ${revision}`, { revision, path });
    }
    stage.paths.add(path);
  }

  #synthesized(event: WatchEventSeen): void {
    // If a watch has no start revision and its first event is part of a relist, its start stays unknown.
    if (this.#stage.kind === "initial") this.#stage = this.#started(this.#stage.revision, "relists");
    const base = this.#base;
    this.#relist.delivered(event, base);
    if (this.#stage.kind === "starting") this.#stage = this.#after(base.revision);
  }

  #change(event: WatchEventSeen, trueMs: number): void {
    const { path, revision } = event;
    const what = `delivered ${path} at revision ${revision}`;
    const started = this.#started(revision - 1, what);
    if (revision < started.reached) this.#watched.wrong(`${what} after revision ${started.reached}`);
    const { position } = this.#passed(started, revision - 1, what);
    const next = this.#watched.nextFrom(position);
    if (next === undefined || !matchesEvent(next.change, event)) this.#notDue(what, next?.change);
    this.#checkPrevious(next.change, event);
    if (this.#watched.opened.eager && this.#last?.revision === revision && this.#last.trueMs !== trueMs) {
      this.#watched.wrong(`delivered revision ${revision} in parts`, { from: this.#last.trueMs, trueMs });
    }
    this.#served = true;
    this.#last = { revision, trueMs };
    this.#stage = { kind: "changes", position: next.position + 1, reached: revision };
  }

  /** The revision up to which all changes were delivered. */
  get #base(): RelistBase {
    const stage = this.#stage;
    if (stage.kind === "starting") return { revision: this.#openedRevision, knowledge: "unknown" };
    if (stage.kind === "initial") return { revision: stage.revision, knowledge: "keys" };
    const { fromRevision = 0, knownPaths } = this.#watched.opened;
    const isPastUnread = !this.#served && fromRevision > 1 && knownPaths === undefined;
    return { revision: stage.reached, knowledge: isPastUnread ? "keys, perhaps" : "keys" };
  }

  #after(reached: number): Changes {
    return { kind: "changes", position: this.#history.positionOf(reached + 1), reached };
  }

  /**
   * Returns the position of a started watch. If its start revision is unknown, assumes the latest possible
   * one, `upTo`.
   */
  #started(upTo: number, what: string): Changes {
    const stage = this.#stage;
    switch (stage.kind) {
      case "changes":
        return stage;
      case "initial":
        this.#checkInitialComplete(stage.revision, stage.paths);
        return this.#after(stage.revision);
      case "starting":
        if (upTo < this.#openedRevision) {
          this.#watched.wrong(`${what}, of before it was opened at ${this.#openedRevision}`);
        }
        // No initial entry was delivered, so the snapshot must have been empty.
        if (this.#watched.initial) this.#checkInitialComplete(upTo, new Set());
        else this.#firstRevision = upTo + 1;
        return this.#after(upTo);
    }
  }

  /**
   * Checks that every change up to a revision was delivered or covered by a relist. `what` names the event
   * that implies this.
   */
  #passed(stage: Changes, upTo: number, what: string): Changes {
    const due = this.#watched.nextFrom(stage.position)?.change;
    const isMissing = due !== undefined && due.revision <= upTo;
    if (isMissing && this.#relist.at === undefined && !this.#relist.explained(this.#base)) {
      this.#notDue(what, due);
    }
    const relisted = isMissing || this.#relist.at !== undefined;
    if (relisted) this.#relist.over(upTo, this.#base);
    if (relisted || upTo > stage.reached) this.#served = true;
    const reached = Math.max(stage.reached, upTo);
    const position = Math.max(stage.position, this.#history.positionOf(upTo + 1));
    const passed: Changes = { kind: "changes", position, reached };
    this.#stage = passed;
    return passed;
  }

  #notDue(what: string, due: Change | undefined): never {
    const isDue = due === undefined ? "nothing" : `${due.key} at revision ${due.revision}`;
    this.#watched.wrong(`${what} when ${isDue} was due`, {
      due: due === undefined ? undefined : seen(due),
      lastDelivered: this.#last?.revision,
    });
  }

  #checkInitialComplete(revision: number, paths: ReadonlySet<string>): void {
    for (const key of this.#watched.keys()) {
      if (paths.has(key) || this.#history.entryAt(key, revision) === undefined) continue;
      this.#watched.wrong(`left ${key} out of the state at revision ${revision}`, { revision, key });
    }
  }

  #checkPrevious(change: Change, { previous, path, revision }: WatchEventSeen): void {
    if (!this.#watched.opened.previous) {
      if (previous !== undefined)
        this.#watched.wrong(`delivered an entry before the change, unasked`, { path, revision });
      return;
    }
    // Versions superseded before the compacted revision may be forgotten.
    if (previous === undefined && revision < this.#history.compactedRevision) return;
    if (sameSeen(change.previous, previous)) return;
    this.#watched.wrong(`delivered another entry before the change of ${path} at revision ${revision}`, {
      expected: change.previous?.modRevision,
      found: previous?.modRevision,
    });
  }
}

function matchesEvent(change: Change, event: WatchEventSeen): boolean {
  const { kind, path, revision, entry, user = "" } = event;
  if (change.key !== path || change.revision !== revision || userOf(change) !== user) return false;
  return kindOf(change) === kind && sameSeen(change.entry, entry) && sameTime(timeOfChange(change), event);
}

function seen({ key, revision }: Change): Readonly<Record<string, unknown>> {
  return { path: key, revision };
}
