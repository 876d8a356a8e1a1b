import { countBefore } from "./sorted-list.ts";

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
  readonly #starts: readonly number[];

  constructor(zones: readonly Zone[]) {
    const sorted = zones.filter(({ from, to }) => from < to).sort((a, b) => a.from - b.from);
    for (const { from, to } of sorted) {
      const last = this.#merged.at(-1);
      if (last !== undefined && from < last.to) last.to = Math.max(last.to, to);
      else this.#merged.push({ from, to });
    }
    this.#starts = this.#merged.map(({ from }) => from);
    this.hasOverlap = this.#merged.length < sorted.length;
  }

  /** Whether the union covers every moment from `start` to `end`. */
  contains(start: number, end: number): boolean {
    const last = this.#merged[countBefore(this.#starts, start) - 1];
    return last !== undefined && end < last.to;
  }
}
