import { type CheckOptions, partition, quickVerdict, type Refutation } from "../checkers/linearizability.ts";
import { ModelError } from "../models/custom.ts";
import type { Model, Operation } from "../models/model.ts";
import { count, type Extent } from "./report.ts";

/** The time for the other keys after a violation, in milliseconds: a second, and more for a long history. */
const surveyMs = (operations: number): number => Math.min(10_000, 1_000 + operations / 50);

/** The most keys or elements that the summary names. */
const NAMES_SHOWN_MAX = 5;

/** Checks the partitions that were still `unchecked` when the first violation was found. */
export function extentOf<Call>(
  model: Model<Call>,
  operations: readonly Operation<Call>[],
  { refutation, unchecked }: { readonly refutation: Refutation<Call>; readonly unchecked: readonly string[] },
  limits: Omit<CheckOptions, "progress">,
): Extent {
  const stopAt = performance.now() + surveyMs(operations.length);
  const shouldStop = (): boolean => performance.now() > stopAt || limits.shouldStop?.() === true;
  const illegal = new Map([[refutation.partition, refutation.operations]]);
  const parts = unchecked.length === 0 ? undefined : partition(model, operations);
  let undecided = 0;
  for (const name of unchecked) {
    const own = parts?.get(name) ?? [];
    const verdict = shouldStop() ? "unknown" : verdictOf(model, own, { ...limits, shouldStop });
    if (verdict === "illegal") illegal.set(name, own);
    if (verdict === "unknown") undecided += 1;
  }
  const elements = [...illegal.values()].flatMap((own) => model.parts?.wrong?.(own) ?? []);
  return { illegal: [...illegal.keys()], undecided, elements };
}

/** A model that fails on another key must not cost the violation that was found. */
function verdictOf<Call>(...args: Parameters<typeof quickVerdict<Call>>): ReturnType<typeof quickVerdict> {
  try {
    return quickVerdict(...args);
  } catch (error) {
    if (error instanceof ModelError) return "unknown";
    throw error;
  }
}

/** Formats a line for the keys, unless there is only one, and a line for the elements, if any are known. */
export function describeExtent({ illegal, undecided, elements }: Extent, partitions: number): string[] {
  const doubt = undecided === 0 ? "" : `; ${undecided} more undecided`;
  return [
    ...(partitions > 1
      ? [`  affected: ${illegal.length} of ${partitions} keys (${some(illegal)})${doubt}`]
      : []),
    ...(elements.length > 0
      ? [`  affected: at least ${count(elements.length, "element")} (${some(elements)})`]
      : []),
  ];
}

function some(names: readonly string[]): string {
  return [...names.slice(0, NAMES_SHOWN_MAX), ...(names.length > NAMES_SHOWN_MAX ? ["..."] : [])].join(", ");
}
