import { canonical } from "./canonical.ts";
import { isMap } from "./event.ts";
import { HistoryError } from "./history-error.ts";
import type { Invocation } from "./invocation.ts";
import type { Notes } from "./notes.ts";
import type { CallOutcome } from "./operations.ts";

/**
 * Returns the argument of an operation that has no result. Throws a HistoryError if an `ok` completion has a
 * different value. Other completions are exempt, because Jepsen may store the error in their value.
 */
export function argumentOf({ invoke, line, completion }: Invocation): unknown {
  const repeated =
    completion?.event.type === "ok" && completion.event.output === undefined
      ? completion.event.value
      : undefined;
  const repeats =
    repeated === undefined ||
    repeated === null ||
    repeated === invoke.value ||
    canonical(repeated) === canonical(invoke.value);
  if (repeats) return invoke.value;
  throw new HistoryError(
    completion?.line ?? line,
    `expected the value of line ${line}, ${canonical(invoke.value)}, or none; found ${canonical(repeated)}`,
  );
}

/**
 * Returns an operation's result, or undefined if its outcome is unknown. Throws a HistoryError if the result
 * is missing.
 */
export function returnedBy({ invoke, line, completion }: Invocation, outcome: CallOutcome): unknown {
  if (outcome === "unknown") return undefined;
  const value = completion?.event.value;
  if (value !== undefined) return value;
  throw new HistoryError(
    completion?.line ?? line,
    `expected the result of ${invoke.f} in "value" or "output"`,
  );
}

/** Returns the result of a completed read. Many stores return null for an object that was never written. */
export function readOr(empty: unknown, invocation: Invocation, notes: Notes): unknown {
  const value = returnedBy(invocation, "ok");
  if (value === null) notes.add("nullRead", invocation.completion?.line ?? invocation.line);
  return value ?? empty;
}

/** Whether a completed conditional operation succeeded. `Results` has rejected any ambiguous output. */
export function succeededOf({ completion }: Invocation): boolean {
  return (completion?.event.result ?? completion?.event.output) !== false;
}

/** Validates that the value is an integer of at least `min`. Throws a HistoryError otherwise. */
export function wholeNumber(value: unknown, line: number, min = Number.MIN_SAFE_INTEGER): number {
  if (typeof value === "number" && Number.isSafeInteger(value) && value >= min) return value;
  const from = min === Number.MIN_SAFE_INTEGER ? "" : ` from ${min}`;
  throw new HistoryError(line, `expected a whole number${from}, found ${canonical(value)}`);
}

/** Validates that the value is a list. Throws a HistoryError otherwise. */
export function list(value: unknown, line: number): readonly unknown[] {
  if (Array.isArray(value)) return value;
  throw new HistoryError(line, `expected a list, found ${canonical(value)}`);
}

/**
 * Returns the fields of a map, with the colon stripped from keyword keys. Throws a HistoryError if the value
 * is not a map.
 */
export function map(value: unknown, line: number): ReadonlyMap<string, unknown> {
  if (isMap(value)) {
    return new Map(Object.entries(value).map(([name, field]) => [name.replace(/^:/, ""), field]));
  }
  throw new HistoryError(line, `expected a map, found ${canonical(value)}`);
}

/** Builds the error for a function that the model does not support. */
export function unknownFunction({ invoke, line }: Invocation, expected: string): HistoryError {
  return new HistoryError(line, `expected "f" as ${expected}, found ${JSON.stringify(invoke.f)}`);
}

/** Partition names by key, each created only once: a large history has few keys and many operations. */
const partitions = new Map<number | string, string>();

/** Maximum number of cached partition names. */
const PARTITIONS_MAX = 100_000;

/** Returns the partition for an invocation's key. A history without keys has a single partition. */
export function partitionOf({ invoke: { key } }: Invocation): string {
  if (key === undefined) return "the only key";
  let name = partitions.get(key);
  if (name === undefined) {
    name = `key ${JSON.stringify(key)}`;
    if (partitions.size >= PARTITIONS_MAX) partitions.clear();
    partitions.set(key, name);
  }
  return name;
}
