const MEANINGS = {
  otherLine: "log lines that are not events, and were skipped",
  fault: "events of a nemesis, which are shown in the report but not checked",
  failed: "operations that failed, and are taken to have had no effect",
  ignoredResult: 'operations with "result": false, which this model ignores for their function',
  earlierTime: "events with an earlier time than the one before; the order of the file counts",
} as const;

type Kind = keyof typeof MEANINGS;

/** Counts the input that the check ignores. */
export class Notes {
  readonly #counts = new Map<Kind, { count: number; readonly line: number }>();

  add(kind: Kind, line: number): void {
    const counted = this.#counts.get(kind);
    if (counted === undefined) this.#counts.set(kind, { count: 1, line });
    else counted.count += 1;
  }

  has(kind: Kind): boolean {
    return this.#counts.has(kind);
  }

  get texts(): string[] {
    return [...this.#counts].map(
      ([kind, { count, line }]) => `${MEANINGS[kind]}: ${count}, first on line ${line}`,
    );
  }
}
