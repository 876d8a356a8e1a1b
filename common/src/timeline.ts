/** A revision and the time by which a node had applied it. */
export interface TimelineMark {
  readonly revision: number;
  /** Unix time in milliseconds, according to the node's clock. */
  readonly timeMs: number;
  /** Whether the node was down or behind before this mark. Always true of the first mark. */
  readonly afterGap: boolean;
}

/**
 * Returns the Unix time in milliseconds by which a revision had been applied, or undefined if it is unknown.
 */
export function timeOfRevision(marks: readonly TimelineMark[], revision: number): number | undefined {
  const mark = marks[firstIndex(marks, (each) => each.revision >= revision)];
  return mark === undefined || mark.afterGap ? undefined : mark.timeMs;
}

/**
 * The last revision known to have been applied by the given time. `isExact` is false if the node was down or
 * lagging then, in which case later revisions may also predate that time.
 */
export function revisionAtTime(
  marks: readonly TimelineMark[],
  timeMs: number,
): { readonly revision: number; readonly isExact: boolean } {
  const next = firstIndex(marks, (mark) => mark.timeMs > timeMs);
  const revision = marks[next - 1]?.revision ?? 0;
  const following = marks[next];
  if (following === undefined) return { revision, isExact: marks.length > 0 };
  return { revision, isExact: !following.afterGap || following.revision === revision };
}

function firstIndex(marks: readonly TimelineMark[], isReached: (mark: TimelineMark) => boolean): number {
  let [from, to] = [0, marks.length];
  while (from < to) {
    const middle = (from + to) >> 1;
    const mark = marks[middle];
    if (mark !== undefined && isReached(mark)) to = middle;
    else from = middle + 1;
  }
  return from;
}
