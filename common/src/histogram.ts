/** A histogram of durations. */
export interface Histogram {
  /** The upper bounds of the buckets in milliseconds, ascending. */
  readonly boundsMs: readonly number[];
  /** The count of each bucket, not cumulative; the last one is for durations above all bounds. */
  readonly counts: readonly number[];
}

/**
 * Estimates a quantile in milliseconds by linear interpolation within its bucket. Returns undefined for an
 * empty histogram, and the highest bound if the quantile falls in the overflow bucket.
 */
export function quantileMs({ boundsMs, counts }: Histogram, share: number): number | undefined {
  const total = counts.reduce((sum, count) => sum + count, 0);
  if (total === 0) return undefined;
  let before = 0;
  for (const [at, count] of counts.entries()) {
    const upper = boundsMs[at];
    if (upper === undefined) break;
    const lower = boundsMs[at - 1] ?? 0;
    if (before + count >= share * total && count > 0) {
      return lower + ((upper - lower) * (share * total - before)) / count;
    }
    before += count;
  }
  return boundsMs.at(-1);
}

/** Subtracts an earlier reading from a histogram. Returns `now` if a restart has reset the counts. */
export function countedSince(now: Histogram, before: Histogram | undefined): Histogram {
  const earlier = before?.counts ?? [];
  const wasReset = now.counts.some((count, at) => count < (earlier[at] ?? 0));
  if (wasReset) return now;
  return { boundsMs: now.boundsMs, counts: now.counts.map((count, at) => count - (earlier[at] ?? 0)) };
}

/** Adds up the histograms of several nodes. */
export function mergeHistograms(all: readonly Histogram[]): Histogram {
  const [first = { boundsMs: [], counts: [] }] = all.filter(({ counts }) => counts.length > 0);
  const counts = first.counts.map((_, at) => all.reduce((sum, each) => sum + (each.counts[at] ?? 0), 0));
  return { boundsMs: first.boundsMs, counts };
}
