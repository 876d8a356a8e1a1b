/** Upper bounds of the buckets, in milliseconds. */
export const durationBoundsMs = [
  0.25, 0.5, 1, 2.5, 5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 5_000,
] as const;

/** A histogram of durations, cheap enough to update in every event-loop iteration. */
export class Durations {
  /** The count in each bucket (not cumulative). The last bucket is for durations above all bounds. */
  readonly counts: number[] = Array<number>(durationBoundsMs.length + 1).fill(0);
  sumMs = 0;

  add(ms: number): void {
    this.sumMs += ms;
    let bucket = 0;
    while (ms > (durationBoundsMs[bucket] ?? Number.POSITIVE_INFINITY)) bucket += 1;
    this.counts[bucket] = (this.counts[bucket] ?? 0) + 1;
  }
}
