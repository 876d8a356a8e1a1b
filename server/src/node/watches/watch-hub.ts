import { bounds } from "../../bounds.js";
import { type Change, type Key, StepBudget, type Steps } from "../../state-machine/index.js";
import type { Part } from "../part.js";
import { during } from "../turn-shares.js";
import { Sweeps } from "./sweeps.js";
import { type PreviousOf, Watch, type WatchSink, type WatchSpec } from "./watch.js";
import { WatchIndex } from "./watch-index.js";

/**
 * Size of the first fetch of a watch that is catching up. Later fetches grow as long as the changes are
 * small.
 */
const CATCH_UP_FETCH_FIRST = 16;

/** Interval between checks for idle watches, in milliseconds. */
const PROGRESS_INTERVAL_MS = 500;

/** Where the hub reads the changes that lagging watches missed. */
export interface WatchHistory {
  /** False while an entry is partly applied, when history cannot be read. */
  readonly isWhole: boolean;
  readonly revision: number;
  readonly compactedRevision: number;
  /**
   * Returns up to `limit` changes, starting at `revision` and skipping those with a sequence number below
   * `seq`. The result is empty only if no such change exists, and may end partway through a revision. Values
   * may be omitted for keys for which `needsValue` returns false.
   */
  changesFrom(
    revision: number,
    limit: number,
    seq: number,
    needsValue: (key: Key) => boolean,
  ): readonly Change[];
  /** Returns the entry of `key` before its change at `revision`, unless it has been compacted. */
  previousOf(key: Key, revision: number): Change["previous"];
}

/**
 * Manages all watches on this node. Live watches receive changes as they are applied, and are looked up by
 * the changed key, its ancestors and the ranges that contain it. A watch whose client reads slowly is set
 * aside and catches up from history at its own pace. At most the rest of one revision is buffered for it, and
 * it never delays other watches.
 */
export class WatchHub implements Part {
  readonly #history: WatchHistory;
  readonly sweeps = new Sweeps();
  #live = new WatchIndex();
  readonly #lagging = new Set<Watch>();
  readonly #touched = new Set<Watch>();
  /** Live watches were offered every change up to this revision. */
  #offeredRevision: number;
  #watchCount = 0;
  #outlivingCount = 0;
  #catchUpScheduled = false;
  #closed = false;
  #isEnding = false;
  #nextProgressMs = 0;

  readonly #previousOf: PreviousOf = (key, revision) =>
    revision < this.#history.compactedRevision ? "compacted" : this.#history.previousOf(key, revision);

  constructor(history: WatchHistory) {
    this.#history = history;
    this.#offeredRevision = history.revision;
  }

  get count(): number {
    return this.#watchCount;
  }

  /** The number of watches that end when the node loses its leader. */
  get leaderBoundCount(): number {
    return this.#watchCount - this.#outlivingCount;
  }

  /** Adds a watch that has seen everything before `nextRevision`. */
  add(spec: WatchSpec, nextRevision: number, sink: WatchSink): Watch {
    const watch = new Watch(spec, nextRevision, sink, this.#previousOf);
    this.#watchCount++;
    if (watch.outlivesLeader) this.#outlivingCount++;
    if (nextRevision > this.#history.revision) this.#goLive(watch);
    else this.#lag(watch);
    return watch;
  }

  remove(watch: Watch): void {
    if (watch.removed) return;
    watch.removed = true;
    this.#watchCount--;
    if (watch.outlivesLeader) this.#outlivingCount--;
    this.#lagging.delete(watch);
    this.#touched.delete(watch);
    this.#live.delete(watch);
  }

  /**
   * Dispatches the changes of one log entry, which are whole revisions, in steps. No other entry may be
   * applied until the last step.
   */
  *changed(changes: readonly Change[]): Steps<void> {
    // Use the store's revision rather than the last change's, because the revision can be raised without any
    // changes.
    this.#offeredRevision = this.#history.revision;
    if (changes.length === 0 || this.#live.isEmpty) return;
    const budget = new StepBudget(bounds.watchCatchUpChangesMax);
    for (const change of changes) {
      if (budget.ends(1)) yield;
      this.#live.offer(change, this.#touched);
    }
    for (const watch of this.#touched) {
      if (budget.ends(watch.takenCount)) yield;
      // The watch need not rescan changes that did not match.
      watch.seenTo(this.#offeredRevision);
      if (!watch.flush()) this.#lag(watch);
    }
    this.#touched.clear();
  }

  #goLive(watch: Watch): void {
    // The changes just sent may have revoked the client's permission, which removes the watch.
    if (watch.removed) return;
    this.#lagging.delete(watch);
    this.#live.add(watch);
    watch.caughtUp(this.#history.revision, performance.now());
  }

  #lag(watch: Watch): void {
    if (watch.removed) return;
    this.#live.delete(watch);
    this.#lagging.add(watch);
    this.#scheduleCatchUp();
  }

  /** Called when a blocked client can receive again. */
  drained(): void {
    if (this.#lagging.size > 0) this.#scheduleCatchUp();
  }

  /** Makes every watch catch up from history. Called after a snapshot is installed or keys are imported. */
  installed(): void {
    const live = this.#live.all();
    this.#live = new WatchIndex();
    for (const watch of live) {
      watch.seenTo(this.#offeredRevision);
      watch.flush();
      this.#lag(watch);
    }
    this.#offeredRevision = this.#history.revision;
  }

  #scheduleCatchUp(): void {
    if (this.#catchUpScheduled || this.#closed) return;
    this.#catchUpScheduled = true;
    setImmediate(() => {
      this.#catchUpScheduled = false;
      if (this.#closed) return;
      if (this.#history.isWhole) during("watches", () => this.#catchUp());
      else this.#scheduleCatchUp();
    });
  }

  /**
   * Runs one catch-up slice for one lagging watch that is not blocked. The others are served in later slices.
   */
  #catchUp(): void {
    for (const watch of this.#lagging) {
      if (watch.blocked) continue;
      // Move the watch to the back of the queue, so that lagging watches are served round-robin.
      this.#lagging.delete(watch);
      this.#lagging.add(watch);
      this.#advance(watch);
      break;
    }
    for (const watch of this.#lagging) {
      if (!watch.blocked) {
        this.#scheduleCatchUp();
        return;
      }
    }
  }

  #advance(watch: Watch): void {
    const history = this.#history;
    if (watch.pending && (!watch.flush() || watch.pending)) return;
    // The changes of the compacted revision itself are still there: only earlier ones may be gone.
    if (watch.nextRevision < history.compactedRevision) {
      watch.end(
        "COMPACTED",
        `revision ${watch.nextRevision} was compacted; the oldest that can be watched is ${history.compactedRevision}`,
        history.compactedRevision,
      );
      this.remove(watch);
      return;
    }
    const caughtUp = this.#offerHistory(watch);
    if (watch.within === undefined && watch.flush() && caughtUp) this.#goLive(watch);
  }

  /**
   * Feeds changes from history to a watch, up to the limits of one event-loop iteration. Returns whether the
   * watch has caught up. A revision is complete only when a later revision or the end of history follows;
   * otherwise the next iteration resumes within it.
   */
  #offerHistory(watch: Watch): boolean {
    const history = this.#history;
    const { within } = watch;
    let last = within;
    watch.within = undefined;
    let count = 0;
    let bytes = 0;
    const needsValue = (key: Key): boolean => watch.needsValue(key);
    const isEnough = (): boolean =>
      count >= bounds.watchCatchUpChangesMax || bytes >= bounds.watchCatchUpBytesMax;
    for (let limit = CATCH_UP_FETCH_FIRST; ; limit = Math.min(limit * 4, bounds.watchCatchUpFetchMax)) {
      const changes = history.changesFrom(
        last?.revision ?? watch.nextRevision,
        limit,
        (last?.seq ?? 0) + 1,
        needsValue,
      );
      if (changes.length === 0) {
        watch.seenTo(history.revision);
        return true;
      }
      for (const change of changes) {
        // Changes collected in an earlier iteration are delivered as soon as their revision is complete.
        if (last !== undefined && change.revision > last.revision && (isEnough() || within !== undefined)) {
          watch.seenTo(last.revision);
          return false;
        }
        count += 1;
        bytes += change.key.length + (change.entry?.value.length ?? 0);
        watch.take(change);
        last = change;
      }
      if (isEnough()) {
        watch.within = last;
        return false;
      }
    }
  }

  /** Periodically sends a progress notification to each idle live watch that requested them. */
  tick(nowMs: number): void {
    if (nowMs < this.#nextProgressMs) return;
    this.#nextProgressMs = nowMs + PROGRESS_INTERVAL_MS;
    for (const watch of this.#live.all()) watch.progress(this.#history.revision, nowMs);
  }

  /**
   * The revision up to which all these watches have received their events; undefined while any of them lags
   * or starts later. Do not call it while an entry is partly applied.
   */
  syncedRevision(watches: readonly Watch[]): number | undefined {
    const { revision } = this.#history;
    const isSynced = (watch: Watch): boolean =>
      !this.#lagging.has(watch) && watch.nextRevision <= revision + 1;
    return watches.every(isSynced) ? revision : undefined;
  }

  /** Ends every watch because the node stops, or, with NO_QUORUM, those that need a leader. */
  endAll(code: "UNAVAILABLE" | "NO_QUORUM", message: string): void {
    if (code === "NO_QUORUM" && (this.leaderBoundCount === 0 || this.#isEnding)) return;
    const end = (watch: Watch): void => {
      if (watch.removed || (code === "NO_QUORUM" && watch.outlivesLeader)) return;
      watch.end(code, message, 0);
      this.remove(watch);
    };
    this.#isEnding = true;
    this.sweeps.run([...this.#lagging, ...this.#live.all()], end, () => {
      this.#isEnding = false;
    });
  }

  stop(): void {
    this.#closed = true;
    this.endAll("UNAVAILABLE", "this node is stopping: resume the watch on another node");
  }
}
