import type { Model, Operation } from "../models/model.ts";
import type { Refutation, Verdict } from "./linearizability.ts";

/** Maximum number of operations shown from the end of the longest valid order. */
const SHOWN_OPERATIONS_MAX = 6;

/** The maximum number of undecided partitions listed in an explanation. The JSON report lists all of them. */
const SHOWN_PARTITIONS_MAX = 20;

/** Returns a display name for an operation, such as its process and lines. */
export type Locate<Call> = (operation: Operation<Call>) => string;

/** Formats a verdict as a line or a short paragraph. */
export function explain<Call>(
  model: Model<Call>,
  verdict: Verdict<Call>,
  operationCount: number,
  locate: Locate<Call>,
): string {
  switch (verdict.kind) {
    case "ok":
      return `ok: linearizable (${count(operationCount, "operation")}, ${count(verdict.partitions, "partition")})`;
    case "unknown":
      return `unknown: ${verdict.reason}, undecided: ${some(verdict.undecided)}${outOf(verdict)}`;
    case "illegal":
      return explainRefutation(model, verdict.refutation, locate);
  }
}

/** Formats the number of partitions that passed, if there is more than one partition. */
function outOf({ undecided, partitions }: { undecided: readonly string[]; partitions: number }): string {
  return partitions === 1 ? "" : ` (${partitions - undecided.length} of ${partitions} partitions are ok)`;
}

function count(number: number, noun: string): string {
  return `${number} ${noun}${number === 1 ? "" : "s"}`;
}

function some(partitions: readonly string[]): string {
  const shown = partitions.slice(0, SHOWN_PARTITIONS_MAX).join(", ");
  const others = partitions.length - SHOWN_PARTITIONS_MAX;
  return others > 0 ? `${shown} and ${count(others, "other")}` : shown;
}

function explainRefutation<Call>(
  model: Model<Call>,
  refutation: Refutation<Call>,
  locate: Locate<Call>,
): string {
  const { partition, definitePrefix, definiteOperations, longestPrefix, state, blocked, mismatch } =
    refutation;
  const verdict = `illegal: ${partition} is not linearizable`;
  if (blocked === undefined) return verdict;
  const show = (operation: Operation<Call>): string =>
    `${model.describe(operation.call)} (${locate(operation)})`;
  const tail = longestPrefix.slice(-SHOWN_OPERATIONS_MAX);
  const omitted = longestPrefix.length - tail.length;
  // The search assumed that the indeterminate operations in the order took effect.
  const indeterminate = longestPrefix.length - definitePrefix;
  const others = indeterminate === 0 ? "" : ` and ${indeterminate} with an unknown outcome`;
  const progress = `${definitePrefix} of ${count(definiteOperations, "completed operation")}${others}`;
  return [
    verdict,
    `  longest order found: ${progress}`,
    ...(omitted > 0 ? [`    ... ${omitted} earlier operations omitted`] : []),
    ...tail.map((operation) => `    ${show(operation)}`),
    `  the state is then ${state}`,
    `  cannot be ordered after that: ${show(blocked)}${mismatch === undefined ? "" : `: ${mismatch}`}`,
  ].join("\n");
}
