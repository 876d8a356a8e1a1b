import type { Fields } from "./event.ts";

const MEANINGS = {
  otherLine: "log lines that are not events, and were skipped",
  fault: "events of a nemesis, which are shown in the report but not checked",
  failed: "operations that failed, and are taken to have had no effect",
  ignoredResult: 'operations with "result" or a false output, which this model ignores for their function',
  ignoredOutput: "outputs of functions that return nothing in this model, and were ignored",
  ignoredArgument: "arguments of functions that take none in this model, and were ignored",
  unfinishedOutput: "outputs of operations that failed or have an unknown outcome, and were ignored",
  assumedSuccess:
    "conditional operations whose output is neither true nor false, and are taken as successful",
  ignoredNullRead: "reads of null, which cas-register ignores with --initial (--model register checks them)",
  nullRead: "reads of null, which are taken as 0 or as an empty set",
  changedSteps:
    "transactions that completed with other steps than they were invoked with; the completion counts",
  cutLine: "last lines of recordings that were cut off while they were written, and were skipped",
  earlierTime: "events with an earlier time than the one before; the order of the file counts",
} as const;

type Kind = keyof typeof MEANINGS;

/** The most names of unused fields that a note lists. */
const FIELD_NAMES_MAX = 10;

/** Counts the input that the check ignores, or has to interpret. */
export class Notes {
  readonly #counts = new Map<Kind | "unusedFields", { count: number; readonly line: number }>();
  readonly #unusedFields = new Set<string>();

  add(kind: Kind | "unusedFields", line: number): void {
    const counted = this.#counts.get(kind);
    if (counted === undefined) this.#counts.set(kind, { count: 1, line });
    else counted.count += 1;
  }

  /** Counts the fields of a line that have a value and are not used, and returns them if there are any. */
  addUnusedFields(
    fields: Fields,
    isUsed: (name: string, fields: Fields) => boolean,
    line: number,
  ): Fields | undefined {
    let unused: Fields | undefined;
    for (const name in fields) {
      if (isUsed(name, fields) || (fields[name] ?? "") === "") continue;
      unused = { ...unused, [name]: fields[name] };
      this.add("unusedFields", line);
      if (this.#unusedFields.size < FIELD_NAMES_MAX) this.#unusedFields.add(name);
    }
    return unused;
  }

  has(kind: Kind): boolean {
    return this.#counts.has(kind);
  }

  /** The names of the first unused fields, quoted; empty if all fields were used. */
  get unusedFields(): string {
    return [...this.#unusedFields].map((name) => JSON.stringify(name)).join(", ");
  }

  get texts(): string[] {
    return [...this.#counts].map(([kind, { count, line }]) => {
      const meaning =
        kind === "unusedFields" ? `fields that were ignored (${this.unusedFields})` : MEANINGS[kind];
      return `${meaning}: ${count}, first on line ${line}`;
    });
  }
}
