import type { SeedResult } from "./result.ts";

/**
 * Collects each run's trace hash. Equal hashes mean that two runs, or two versions of the code, behaved
 * identically.
 */
export class TraceHashes {
  readonly #hashes = new Map<number, string>();

  /** Returns the hash of an earlier run with the same seed, if there was one. */
  add({ seed, traceHash }: Pick<SeedResult, "seed" | "traceHash">): string | undefined {
    const earlier = this.#hashes.get(seed);
    if (earlier === undefined) this.#hashes.set(seed, traceHash);
    return earlier;
  }

  get seeds(): number[] {
    return [...this.#hashes.keys()];
  }

  /** Formats one line per seed, in seed order, so that `diff` shows which runs differ. */
  text(): string {
    return [...this.#hashes]
      .sort(([a], [b]) => a - b)
      .map(([seed, hash]) => `${seed} ${hash}\n`)
      .join("");
  }
}
