import type { Success } from "./recipe-context.ts";

/** A report that a recipe succeeded. */
export type Report = Success & { readonly recipe: string; readonly part: string };

/** Records when each recipe succeeded, and checks its effects. */
export class Journal {
  /** The violations found so far. */
  readonly findings: string[] = [];
  /**
   * The recovery time of each part of each recipe since the last fault, in milliseconds; undefined until it
   * recovers.
   */
  readonly #parts = new Map<string, Map<string, number | undefined>>();
  readonly #effects = new Set<string>();
  /** Accepted work that is not complete yet, and whether it was accepted before the last fault ended. */
  readonly #promises = new Map<string, boolean>();
  /** Work whose completion was reported before another program reported accepting it. */
  readonly #early = new Set<string>();
  #sinceMs = performance.now();

  /** `expected` maps each recipe to the parts (programs or partitions) that must report success. */
  constructor(expected: ReadonlyMap<string, readonly string[]>) {
    for (const [recipe, parts] of expected) {
      this.#parts.set(recipe, new Map(parts.map((part) => [part, undefined])));
    }
  }

  /** Records a report. */
  note({ recipe, part, once, promised, kept }: Report): void {
    const afterMs = performance.now() - this.#sinceMs;
    if (once !== undefined) {
      const effect = `${recipe}: ${once}`;
      if (this.#effects.has(effect)) this.findings.push(`happened twice: ${effect}`);
      this.#effects.add(effect);
    }
    if (promised !== undefined && !this.#early.delete(promised)) this.#promises.set(promised, false);
    if (kept !== undefined) this.#keep(recipe, kept, afterMs);
    this.#worked(recipe, part, afterMs);
  }

  #keep(recipe: string, promise: string, afterMs: number): void {
    const isOld = this.#promises.get(promise);
    if (!this.#promises.delete(promise)) this.#early.add(promise);
    if (isOld === true && !this.#hasOldPromises) this.#worked(recipe, "earlier ones", afterMs);
  }

  #worked(recipe: string, part: string, afterMs: number): void {
    const parts = this.#parts.get(recipe) ?? new Map<string, number | undefined>();
    this.#parts.set(recipe, parts);
    if (parts.get(part) === undefined) parts.set(part, afterMs);
  }

  get #hasOldPromises(): boolean {
    return [...this.#promises.values()].includes(true);
  }

  /** Marks the end of a fault. Every recipe must now succeed again, and all accepted work must complete. */
  faultEnded(): void {
    this.#sinceMs = performance.now();
    for (const parts of this.#parts.values()) {
      parts.delete("earlier ones");
      for (const part of parts.keys()) parts.set(part, undefined);
    }
    for (const promise of this.#promises.keys()) this.#promises.set(promise, true);
  }

  /** Forgets past effects, which may legitimately recur after a restore. */
  historyEnded(): void {
    this.#effects.clear();
    this.#promises.clear();
    this.#early.clear();
  }

  /**
   * Each recipe's recovery time since the last fault, in milliseconds; undefined until all its parts have
   * recovered.
   */
  get times(): ReadonlyMap<string, number | undefined> {
    return new Map(
      [...this.#parts].map(([recipe, parts]) => {
        const times = [...parts.values()].map((time) => time ?? Number.POSITIVE_INFINITY);
        const slowestMs = Math.max(...times);
        return [recipe, Number.isFinite(slowestMs) ? slowestMs : undefined];
      }),
    );
  }

  /** The recipes that have not succeeded since the last fault, and the work that is still pending. */
  get missing(): string[] {
    const idle = [...this.#parts].flatMap(([recipe, parts]) =>
      [...parts].filter(([, time]) => time === undefined).map(([part]) => `${recipe} (${part})`),
    );
    const broken = [...this.#promises]
      .filter(([, isOld]) => isOld)
      .map(([promise]) => `a message ${promise}`);
    return [...idle, ...broken];
  }
}
