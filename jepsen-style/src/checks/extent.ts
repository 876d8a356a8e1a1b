import { type CheckOptions, partition, quickVerdict, type Refutation } from "../checkers/linearizability.js";
import type { Model, Operation } from "../models/model.js";
import { count, type Extent } from "./report.js";

/** How long the other keys are checked after a violation, in milliseconds. The rest stay undecided. */
const SURVEY_MS_MAX = 10_000;

/** The most keys or elements that the summary names. */
const NAMES_SHOWN_MAX = 5;

/** Checks the partitions that were still `unchecked` when the first violation was found. */
export function extentOf<Call>(
  model: Model<Call>,
  operations: readonly Operation<Call>[],
  { refutation, unchecked }: { readonly refutation: Refutation<Call>; readonly unchecked: readonly string[] },
  limits: Omit<CheckOptions, "progress">,
): Extent {
  const stopAt = performance.now() + SURVEY_MS_MAX;
  const shouldStop = (): boolean => performance.now() > stopAt || limits.shouldStop?.() === true;
  const illegal = new Map([[refutation.partition, refutation.operations]]);
  const parts = unchecked.length === 0 ? undefined : partition(model, operations);
  let undecided = 0;
  for (const name of unchecked) {
    const own = parts?.get(name) ?? [];
    const verdict = shouldStop() ? "unknown" : quickVerdict(model, own, { ...limits, shouldStop });
    if (verdict === "illegal") illegal.set(name, own);
    if (verdict === "unknown") undecided += 1;
  }
  const elements = [...illegal.values()].flatMap((own) => model.parts?.wrong?.(own) ?? []);
  return { illegal: [...illegal.keys()], undecided, elements };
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
