import { bounds } from "../../bounds.ts";
import { StepBudget, type Steps } from "../../state-machine/index.ts";
import { nodeBounds } from "../bounds.ts";
import { during } from "../turn-shares.ts";
import { HistoryScan, type ScanExits, type WatchHistory } from "./history-scan.ts";
import type { Watch } from "./watch.ts";

/**
 * Watches share scans only with those that lag by about as many revisions. These are the limits of the
 * classes, as fractions of `nodeBounds.watchRecentRevisions`.
 */
const LAG_CLASSES = [1 / 512, 1 / 64, 1 / 8, 1, Number.POSITIVE_INFINITY];

/** A running scan, and the scan that follows it for the watches that arrived behind it. */
interface ScanQueue {
  /** Its watches lagged by fewer revisions than this when they were added. */
  readonly lagMax: number;
  running: HistoryScan;
  next: HistoryScan;
}

/** Receives the watches that no longer lag. Both methods must delete the watch from the {@link CatchUp}. */
export interface CatchUpExits {
  caughtUp(watch: Watch): void;
  compacted(watch: Watch): void;
}

/**
 * Serves the lagging watches of a node from history. They share scans, so the cost grows with the history
 * plus the watches, not with their product. A watch waits for at most one scan besides its own, and a
 * nearly current watch never waits for the backlog of watches that are much further behind.
 */
export class CatchUp {
  readonly #history: WatchHistory;
  readonly #exits: CatchUpExits;
  /** Each lagging watch, with its scan if it has one. */
  readonly #lagging = new Map<Watch, HistoryScan | undefined>();
  /** The watches without a scan: blocked ones, and those that have received part of a revision. */
  readonly #waiting = new Set<Watch>();
  readonly #queues: readonly ScanQueue[];
  /** The current pass over the waiting watches, and whether another is needed. */
  #pass: Steps<void> | undefined;
  #isPassDue = false;
  #isScheduled = false;
  #isStopped = false;

  readonly #scanExits: ScanExits = {
    caughtUp: (watch) => this.#exits.caughtUp(watch),
    interrupted: (watch) => this.add(watch),
  };

  constructor(history: WatchHistory, exits: CatchUpExits) {
    this.#history = history;
    this.#exits = exits;
    this.#queues = LAG_CLASSES.map((fraction) => ({
      lagMax: fraction * nodeBounds.watchRecentRevisions,
      running: this.#newScan(),
      next: this.#newScan(),
    }));
  }

  has(watch: Watch): boolean {
    return this.#lagging.has(watch);
  }

  all(): Iterable<Watch> {
    return this.#lagging.keys();
  }

  /** Adds a new watch, without waiting for a pass over the others. No entry may be partly applied. */
  start(watch: Watch): void {
    this.#assign(watch);
    this.#schedule();
  }

  add(watch: Watch): void {
    this.delete(watch);
    if (watch.removed) return;
    this.#lagging.set(watch, undefined);
    this.#waiting.add(watch);
    this.resume();
  }

  delete(watch: Watch): void {
    this.#lagging.get(watch)?.delete(watch);
    this.#lagging.delete(watch);
    this.#waiting.delete(watch);
  }

  /** Continues with the watches that are no longer blocked. */
  resume(): void {
    if (this.#waiting.size === 0) return;
    this.#isPassDue = true;
    this.#schedule();
  }

  stop(): void {
    this.#isStopped = true;
  }

  #newScan(): HistoryScan {
    return new HistoryScan(this.#history, this.#scanExits);
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    setImmediate(() => {
      this.#isScheduled = false;
      if (this.#isStopped) return;
      if (this.#history.isApplied) during("watches", () => this.#step());
      const isScanning = this.#lagging.size > this.#waiting.size;
      if (isScanning || this.#isPassDue || this.#pass !== undefined) this.#schedule();
    });
  }

  #step(): void {
    if (this.#pass === undefined && this.#isPassDue) {
      this.#isPassDue = false;
      this.#pass = this.#runPass();
    }
    if (this.#pass?.next().done === true) this.#pass = undefined;
    for (const queue of this.#queues) {
      if (queue.running.isEmpty && !queue.next.isEmpty) {
        queue.running = queue.next;
        queue.next = this.#newScan();
      }
      if (!queue.running.isEmpty) queue.running.step();
    }
  }

  *#runPass(): Steps<void> {
    const budget = new StepBudget(bounds.watchCatchUpChangesMax);
    for (const watch of this.#waiting) {
      const sendsPart = watch.pending && !watch.blocked;
      if (sendsPart) {
        watch.flush();
        this.#isPassDue = true;
      } else if (!watch.blocked) {
        if (watch.nextRevision < this.#history.compactedRevision) this.#exits.compacted(watch);
        else this.#assign(watch);
      }
      if (sendsPart || budget.yieldsBefore(1)) yield;
    }
  }

  #assign(watch: Watch): void {
    const lag = this.#history.revision - watch.nextRevision;
    for (const { lagMax, running, next } of this.#queues) {
      if (lag >= lagMax) continue;
      const hasJoined = !running.isEmpty && running.add(watch);
      if (!hasJoined) next.add(watch);
      this.#waiting.delete(watch);
      this.#lagging.set(watch, hasJoined ? running : next);
      return;
    }
  }
}
