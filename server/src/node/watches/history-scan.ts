import { bounds } from "../../bounds.ts";
import { type Change, type Key, StepBudget, type Steps } from "../../state-machine/index.ts";
import { nodeBounds } from "../bounds.ts";
import type { Watch } from "./watch.ts";
import { WatchIndex } from "./watch-index.ts";

/** Size of the first fetch of a slice. Later fetches grow as long as the changes are small. */
const FIRST_FETCH_CHANGES = 16;
/** Offering a change to this many watches takes about as long as reading it. */
const OFFERS_PER_CHANGE = 256;

/** Where lagging watches get the changes that they missed. */
export interface WatchHistory {
  /** False while an entry is partly applied, when history cannot be read. */
  readonly isApplied: boolean;
  readonly revision: number;
  readonly compactedRevision: number;
  /**
   * Returns up to `limit` changes, starting at `revision` and skipping those with a sequence number below
   * `seq`. The result is empty only if no such change exists, and may end partway through a revision. Values
   * may be omitted for changes for which `needsValue` returns false.
   */
  changesFrom(
    revision: number,
    limit: number,
    seq: number,
    needsValue: (key: Key, revision: number) => boolean,
  ): readonly Change[];
  /** Returns the entry of `key` before its change at `revision`, unless it has been compacted. */
  previousOf(key: Key, revision: number): Change["previous"];
}

/** Receives the watches that leave a scan. Both methods must delete the watch from the scan. */
export interface ScanExits {
  /** The watch has received every change. */
  caughtUp(watch: Watch): void;
  /** The watch cannot continue now: its client is blocked, or its next revision was compacted. */
  interrupted(watch: Watch): void;
}

/**
 * Reads the history once, from the oldest position of its watches to the present, for all of them.
 *
 * Invariant: each watch of the scan has been offered every change from its own position up to the scan's.
 * So a watch can join a running scan only ahead of it.
 */
export class HistoryScan {
  readonly #history: WatchHistory;
  readonly #exits: ScanExits;
  readonly #watches = new WatchIndex();
  /** The watches that have collected changes since their last delivery. */
  readonly #touched = new Set<Watch>();
  /** The first revision that has not been offered completely. */
  #next = Number.POSITIVE_INFINITY;
  /** The last change offered, if its revision may continue. Nothing is delivered while this is set. */
  #within: Pick<Change, "revision" | "seq"> | undefined;
  #steps: Steps<void> | undefined;

  constructor(history: WatchHistory, exits: ScanExits) {
    this.#history = history;
    this.#exits = exits;
  }

  get isEmpty(): boolean {
    return this.#watches.isEmpty;
  }

  /** Adds a watch, unless the scan has passed its position. Returns whether it was added. */
  add(watch: Watch): boolean {
    const first = this.#within === undefined ? this.#next : this.#within.revision + 1;
    if (this.#steps === undefined) this.#next = Math.min(this.#next, watch.nextRevision);
    else if (watch.nextRevision < first) return false;
    this.#watches.add(watch);
    return true;
  }

  delete(watch: Watch): void {
    this.#watches.delete(watch);
    this.#touched.delete(watch);
  }

  /** Does the work of one event-loop iteration. No entry may be partly applied. */
  step(): void {
    this.#steps ??= this.#run();
    this.#steps.next();
  }

  *#run(): Steps<void> {
    for (;;) {
      this.#skipUnneeded();
      // The changes of the compacted revision itself are still there: only earlier ones may be gone.
      if (this.#next < this.#history.compactedRevision) yield* this.#skipCompacted();
      else {
        this.#offerSlice();
        if (this.#within === undefined) yield* this.#deliver();
      }
      yield;
    }
  }

  /** Skips the revisions that only departed watches needed. A scan for many watches is worth its cost. */
  #skipUnneeded(): void {
    if (this.#watches.size > bounds.watchCatchUpChangesMax) return;
    let oldest = Number.POSITIVE_INFINITY;
    for (const { nextRevision } of this.#watches.all()) oldest = Math.min(oldest, nextRevision);
    if (oldest > this.#next) this.#moveTo(oldest);
  }

  *#skipCompacted(): Steps<void> {
    const { compactedRevision } = this.#history;
    const budget = new StepBudget(bounds.watchCatchUpChangesMax);
    for (const watch of this.#watches.all()) {
      if (watch.nextRevision < compactedRevision) this.#exits.interrupted(watch);
      if (budget.yieldsBefore(1)) yield;
    }
    this.#moveTo(compactedRevision);
  }

  #moveTo(revision: number): void {
    this.#next = revision;
    this.#within = undefined;
  }

  /**
   * Offers changes, up to the limits of one event-loop iteration. A revision is complete only when a later
   * revision or the end of history follows; otherwise the next slice resumes within it.
   */
  #offerSlice(): void {
    const within = this.#within;
    let last = within;
    let count = 0;
    let bytes = 0;
    const needsValue = (key: Key, revision: number): boolean => this.#watches.needsValue(key, revision);
    const isSliceFull = (): boolean =>
      count >= bounds.watchCatchUpChangesMax || bytes >= bounds.watchCatchUpBytesMax;
    for (let limit = FIRST_FETCH_CHANGES; ; limit = Math.min(limit * 4, nodeBounds.watchCatchUpFetchMax)) {
      const from = last?.revision ?? this.#next;
      const changes = this.#history.changesFrom(from, limit, (last?.seq ?? 0) + 1, needsValue);
      if (changes.length === 0) {
        this.#moveTo(this.#history.revision + 1);
        return;
      }
      for (const change of changes) {
        // Changes collected in an earlier slice are delivered as soon as their revision is complete.
        if (
          last !== undefined &&
          change.revision > last.revision &&
          (isSliceFull() || within !== undefined)
        ) {
          this.#moveTo(last.revision + 1);
          return;
        }
        count += 1 + this.#watches.offer(change, this.#touched) / OFFERS_PER_CHANGE;
        bytes += change.key.length + (change.entry?.value.length ?? 0);
        last = change;
      }
      if (last !== undefined && isSliceFull()) {
        this.#next = last.revision;
        this.#within = last;
        return;
      }
    }
  }

  /** Delivers what the watches have collected. While the scan is at the end of history, they leave it. */
  *#deliver(): Steps<void> {
    const budget = new StepBudget(nodeBounds.watchReplyChangesMax);
    let untilMs = performance.now() + bounds.readsTurnMs;
    for (const watch of this.#takeDueWatches()) {
      const { pendingCount } = watch;
      watch.seenTo(this.#next - 1);
      if (!watch.flush()) this.#exits.interrupted(watch);
      else if (this.#isAtEnd) this.#exits.caughtUp(watch);
      if (!budget.yieldsBefore(1 + pendingCount) && performance.now() < untilMs) continue;
      yield;
      untilMs = performance.now() + bounds.readsTurnMs;
    }
  }

  *#takeDueWatches(): Generator<Watch> {
    for (const watch of this.#touched) {
      this.#touched.delete(watch);
      yield watch;
    }
    for (const watch of this.#watches.all()) {
      if (!this.#isAtEnd) return;
      yield watch;
    }
  }

  get #isAtEnd(): boolean {
    return this.#next > this.#history.revision;
  }
}
