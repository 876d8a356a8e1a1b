import type { TimelineMark } from "#common/timeline";
import type { StateView } from "./state-reader.ts";

/**
 * The factor by which the distance from the current revision grows with each sample. A history of ten million
 * revisions then has about 300.
 */
const SAMPLE_GROWTH = 1.05;
/** A sample stands for the revisions before it if they are older by at most this, or by this share of its age. */
const GAP_MS = 5_000;
const GAP_SHARE = 0.1;

type TimedHistory = Pick<StateView, "revision" | "compactedRevision" | "timeOf">;

/**
 * Samples the stored times of the history, in ascending order. It leaves out a revision whose time is later
 * than that of a newer one: the leader's clock was wrong, and has been corrected.
 */
export function timelineOf(history: TimedHistory): TimelineMark[] {
  const oldest = Math.max(1, history.compactedRevision);
  const samples: { revision: number; timeMs: number }[] = [];
  for (let distance = 0; ; distance = Math.max(distance + 1, Math.floor(distance * SAMPLE_GROWTH))) {
    const revision = Math.max(oldest, history.revision - distance);
    const timeMs = history.timeOf(revision);
    if (timeMs === undefined) break;
    if (timeMs <= (samples.at(-1)?.timeMs ?? timeMs)) samples.push({ revision, timeMs });
    if (revision === oldest) break;
  }
  const newestMs = samples[0]?.timeMs ?? 0;
  return samples.reverse().map(({ revision, timeMs }, at) => {
    const before = samples[at - 1] ?? { revision: 0, timeMs: 0 };
    const isClose = timeMs - before.timeMs <= Math.max(GAP_MS, GAP_SHARE * (newestMs - timeMs));
    return { revision, timeMs, afterGap: before.revision < revision - 1 && !isClose };
  });
}

/**
 * Returns the last revision that was written by `timeMs`, or 0 if there is none. It returns an inexact 0 if
 * that revision was compacted, or has no plausible time.
 */
export function revisionAtTime(
  history: TimedHistory,
  timeMs: number,
): { revision: number; isExact: boolean } {
  const marks = timelineOf(history);
  const at = marks.findLastIndex((mark) => mark.timeMs <= timeMs);
  // The result is at least `low`, and below `high`. Revisions without a time precede all others.
  let low = marks[at]?.revision ?? Math.max(0, history.compactedRevision - 1);
  let high = marks[at + 1]?.revision ?? history.revision + 1;
  const latestMs = marks[at + 1]?.timeMs ?? Number.POSITIVE_INFINITY;
  while (high - low > 1) {
    const middle = low + Math.floor((high - low) / 2);
    const middleMs = history.timeOf(middle) ?? 0;
    // A time after that of a newer revision is wrong, and must not hide the revisions that follow it.
    if (middleMs <= timeMs || middleMs > latestMs) low = middle;
    else high = middle;
  }
  const isExact = low === 0 || (history.timeOf(low) ?? Number.POSITIVE_INFINITY) <= timeMs;
  return { revision: isExact ? low : 0, isExact };
}
