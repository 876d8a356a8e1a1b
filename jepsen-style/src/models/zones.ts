/** An open interval of time; empty unless `from` is before `to`. */
export interface Zone {
  from: number;
  to: number;
}

/** The union of some zones. */
export class Zones {
  /** Whether any two of the input intervals overlap. */
  readonly hasOverlap: boolean;
  readonly #merged: Zone[] = [];

  constructor(zones: readonly Zone[]) {
    const sorted = zones.filter(({ from, to }) => from < to).sort((a, b) => a.from - b.from);
    for (const { from, to } of sorted) {
      const last = this.#merged.at(-1);
      if (last !== undefined && from < last.to) last.to = Math.max(last.to, to);
      else this.#merged.push({ from, to });
    }
    this.hasOverlap = this.#merged.length < sorted.length;
  }

  /** Whether the union covers every moment from `start` to `end`. */
  contains(start: number, end: number): boolean {
    let [low, high] = [0, this.#merged.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#merged[middle]?.from ?? start) < start) low = middle + 1;
      else high = middle;
    }
    return low > 0 && end < (this.#merged[low - 1]?.to ?? end);
  }
}
