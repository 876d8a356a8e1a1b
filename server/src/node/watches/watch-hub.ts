import { bounds } from "../../bounds.ts";
import { type Change, StepBudget, type Steps } from "../../state-machine/index.ts";
import type { Part } from "../part.ts";
import { CatchUp } from "./catch-up.ts";
import type { WatchHistory } from "./history-scan.ts";
import { Sweeps } from "./sweeps.ts";
import { type PreviousOf, Watch, type WatchSink, type WatchSpec } from "./watch.ts";
import { WatchIndex } from "./watch-index.ts";

/** Interval between checks for idle watches, in milliseconds. */
const PROGRESS_INTERVAL_MS = 500;

/**
 * Manages all watches on this node. Live watches receive changes as they are applied, and are looked up by
 * the changed key, its ancestors and the ranges that contain it. A watch whose client reads slowly is set
 * aside and catches up from history at its own pace. At most the rest of one revision is buffered for it, and
 * it never delays other watches.
 */
export class WatchHub implements Part {
  readonly #history: WatchHistory;
  /** Visits many watches in steps, for example to end them. */
  readonly sweeps = new Sweeps();
  #live = new WatchIndex();
  readonly #lagging: CatchUp;
  readonly #touched = new Set<Watch>();
  /** Live watches were offered every change up to this revision. */
  #offeredRevision: number;
  #watchCount = 0;
  #leaderOptionalCount = 0;
  #isEnding = false;
  #nextProgressMs = 0;

  readonly #previousOf: PreviousOf = (key, revision) =>
    revision < this.#history.compactedRevision ? "compacted" : this.#history.previousOf(key, revision);

  constructor(history: WatchHistory) {
    this.#history = history;
    this.#offeredRevision = history.revision;
    this.#lagging = new CatchUp(history, {
      caughtUp: (watch) => this.#goLive(watch),
      compacted: (watch) => this.#endCompacted(watch),
    });
  }

  get count(): number {
    return this.#watchCount;
  }

  /** The number of watches that end when the node loses its leader. */
  get leaderBoundCount(): number {
    return this.#watchCount - this.#leaderOptionalCount;
  }

  /** Adds a watch that has seen everything before `nextRevision`. */
  add(spec: WatchSpec, nextRevision: number, sink: WatchSink): Watch {
    const watch = new Watch(spec, nextRevision, sink, this.#previousOf);
    this.#watchCount++;
    if (watch.outlivesLeader) this.#leaderOptionalCount++;
    if (nextRevision > this.#history.revision) this.#goLive(watch);
    else this.#lagging.start(watch);
    return watch;
  }

  remove(watch: Watch): void {
    if (watch.removed) return;
    watch.removed = true;
    this.#watchCount--;
    if (watch.outlivesLeader) this.#leaderOptionalCount--;
    this.#lagging.delete(watch);
    this.#touched.delete(watch);
    this.#live.delete(watch);
  }

  /**
   * Dispatches the changes of one log entry, which are whole revisions, in steps. No other entry may be
   * applied until the last step.
   */
  *dispatch(changes: readonly Change[]): Steps<void> {
    // Use the store's revision rather than the last change's, because the revision can be raised without any
    // changes.
    this.#offeredRevision = this.#history.revision;
    if (changes.length === 0 || this.#live.isEmpty) return;
    const budget = new StepBudget(bounds.watchCatchUpChangesMax);
    for (const change of changes) {
      if (budget.yieldsBefore(1)) yield;
      this.#live.offer(change, this.#touched);
    }
    for (const watch of this.#touched) {
      if (budget.yieldsBefore(watch.pendingCount)) yield;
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
    this.#live.delete(watch);
    this.#lagging.add(watch);
  }

  /** Called when a blocked client can receive again. */
  drained(): void {
    this.#lagging.resume();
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

  #endCompacted(watch: Watch): void {
    const { compactedRevision } = this.#history;
    const message = `revision ${watch.nextRevision} was compacted; the oldest that can be watched is ${compactedRevision}`;
    watch.end("COMPACTED", message, compactedRevision);
    this.remove(watch);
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
    this.sweeps.run([...this.#lagging.all(), ...this.#live.all()], end, () => {
      this.#isEnding = false;
    });
  }

  stop(): void {
    this.#lagging.stop();
    this.endAll("UNAVAILABLE", "this node is stopping: resume the watch on another node");
  }
}
