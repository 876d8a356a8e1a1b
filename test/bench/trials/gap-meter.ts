/** An interval without an acknowledged write. It uses wall-clock time, to match the server logs. */
export interface Gap {
  readonly startMs: number;
  readonly endMs: number;
}

const NONE: Gap = { startMs: 0, endMs: 0 };

/** Tracks the longest time between two acknowledged writes. */
export class GapMeter {
  #lastMs = Date.now();
  #gap = NONE;

  /** Records a write acknowledged at `endMs`, the first one since `startMs`. */
  acknowledged(endMs = Date.now(), startMs = this.#lastMs): void {
    if (endMs - startMs > lengthMs(this.#gap)) this.#gap = { startMs, endMs };
    this.#lastMs = endMs;
  }

  /** When the last write was acknowledged. */
  get last(): number {
    return this.#lastMs;
  }

  /** Returns the longest gap since the previous call, or since the start. */
  takeLongest(): Gap {
    const gap = this.#gap;
    this.#gap = NONE;
    return gap;
  }
}

export function lengthMs({ startMs, endMs }: Gap): number {
  return endMs - startMs;
}
