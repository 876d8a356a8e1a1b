import type { TimelineMark } from "@quorate/common/timeline";
import { operationBounds } from "./bounds.js";

/** Milliseconds between samples of the node's revision. */
const SAMPLE_MS = 250;
/**
 * If two samples are more than this many milliseconds apart, the times of the revisions between them are
 * unknown.
 */
const GAP_MS = 5_000;
/** Maximum gap between samples after downsampling, as a fraction of their age. */
const RESOLUTION = 1 / 512;

/**
 * Records when this node reached each revision. The replicated state holds no timestamps, because it must be
 * identical on all nodes.
 */
export class RevisionTimes {
  #marks: TimelineMark[] = [];
  #sampledMs = Number.NEGATIVE_INFINITY;
  #timer: NodeJS.Timeout | undefined;

  get marks(): readonly TimelineMark[] {
    return this.#marks;
  }

  /** Samples until `stop`. `currentRevision` returns undefined while the node is not up to date. */
  start(currentRevision: () => number | undefined): void {
    this.#timer = setInterval(() => {
      const revision = currentRevision();
      if (revision !== undefined) this.record(revision, Date.now());
    }, SAMPLE_MS).unref();
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  /** Records the node's revision at a time, in milliseconds since 1970. */
  record(revision: number, nowMs: number): void {
    const isAfterPause = nowMs - this.#sampledMs > GAP_MS;
    this.#sampledMs = nowMs;
    // The revision goes backwards when a restored backup starts a new history.
    if (revision < (this.#marks.at(-1)?.revision ?? 0)) this.#marks = [];
    const last = this.#marks.at(-1);
    if (last?.revision === revision) return;
    // The marks must stay in order if the clock is set back.
    const timeMs = Math.max(nowMs, last?.timeMs ?? 0);
    this.#marks.push({ revision, timeMs, afterGap: last === undefined || isAfterPause });
    if (this.#marks.length <= operationBounds.timelineMarksMax) return;
    for (let share = RESOLUTION; this.#marks.length > 0.75 * operationBounds.timelineMarksMax; share *= 1.5) {
      this.#marks = thinned(this.#marks, timeMs, share);
    }
  }
}

/** Downsamples the marks by dropping each one whose neighbours are close together relative to its age. */
function thinned(marks: readonly TimelineMark[], nowMs: number, share: number): TimelineMark[] {
  const kept: TimelineMark[] = [];
  let afterGap = false;
  for (const [at, mark] of marks.entries()) {
    const [before, after] = [kept.at(-1), marks[at + 1]];
    afterGap ||= mark.afterGap;
    if (before && after && after.timeMs - before.timeMs <= share * (nowMs - mark.timeMs + 1)) continue;
    kept.push({ ...mark, afterGap });
    afterGap = false;
  }
  return kept;
}
