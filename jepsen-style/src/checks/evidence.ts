import type { History } from "../history/operations.ts";
import type { Changes, FunctionOutcomes, OutcomeTotals } from "../history/outcomes.ts";
import type { Model, Operation } from "../models/model.ts";

/** The most functions that an explanation names as never successful. */
const FUNCTIONS_SHOWN_MAX = 10;

/** How the operations of a history ended. */
export interface Outcomes extends OutcomeTotals {
  /** The same counts for each function. */
  readonly functions: readonly FunctionOutcomes[];
  /** The number of operations that tried to change the state, and of those that succeeded. */
  readonly changes: Changes;
  /** The number of completed operations whose result depends on the state, such as reads. */
  readonly observations: number;
  /** The keys that no such operation observed; absent if there are none, and for a user's model. */
  readonly unobserved?: { readonly count: number; readonly example: string };
}

/** Counts the completed operations whose result depends on the state, and finds the keys that have none. */
export function observationsOf<Call>(
  model: Model<Call>,
  operations: readonly Operation<Call>[],
): Pick<Outcomes, "observations" | "unobserved"> {
  const isObserved = new Map<string, boolean>();
  let observations = 0;
  for (const { call, completedAt } of operations) {
    const observes = completedAt !== undefined && model.observes?.(call) !== false;
    const key = model.partition(call);
    if (observes) observations += 1;
    if (isObserved.get(key) !== true) isObserved.set(key, observes);
  }
  const keys = [...isObserved.keys()].filter((key) => !isObserved.get(key));
  const [example] = keys;
  return { observations, ...(example !== undefined && { unobserved: { count: keys.length, example } }) };
}

/** Adds up the outcomes of all functions. */
export function outcomesOf(
  { functions, changes }: Pick<History<unknown>, "functions" | "changes">,
  observations: number,
): Outcomes {
  const sum = (name: keyof OutcomeTotals): number => functions.reduce((total, one) => total + one[name], 0);
  return {
    succeeded: sum("succeeded"),
    refused: sum("refused"),
    failed: sum("failed"),
    unknown: sum("unknown"),
    observations,
    changes,
    functions,
  };
}

/**
 * Returns why a history without a violation is no evidence of correctness, if that is so. A user's model does
 * not say which functions observe the state, so each of them must have succeeded.
 */
export function lackOfEvidence(outcomes: Outcomes, isCustom: boolean): string | undefined {
  if (outcomes.succeeded === 0) return "no operation completed";
  const missing = isCustom ? outcomes.functions.find(({ succeeded }) => succeeded === 0) : undefined;
  if (missing !== undefined && outcomes.observations > 0) return `${missing.f} never succeeded`;
  if (outcomes.observations === 0 && (!isCustom || outcomes.functions.some(neverSucceeded)))
    return "no operation that observes the state succeeded";
  const { attempted, succeeded } = outcomes.changes;
  return attempted > 0 && succeeded === 0 ? "no operation that changes the state succeeded" : undefined;
}

/** Formats the counts, and a line for each function that never succeeded. */
export function describeOutcomes({ succeeded, refused, failed, unknown, functions }: Outcomes): string[] {
  const falseResults = refused === 0 ? "" : ` (${refused} of them returned false)`;
  return [
    `  operations: ${succeeded} succeeded${falseResults}, ${failed} failed, ${unknown} unknown`,
    ...functions.filter(neverSucceeded).slice(0, FUNCTIONS_SHOWN_MAX).map(describeFunction),
  ];
}

function neverSucceeded({ succeeded, refused }: FunctionOutcomes): boolean {
  return succeeded === refused;
}

function describeFunction({ f, refused, failed, unknown, firstError }: FunctionOutcomes): string {
  const counts = Object.entries({ "returned false": refused, failed, unknown })
    .filter(([, count]) => count > 0)
    .map(([name, count]) => `${count} ${name}`);
  const error =
    firstError === undefined ? "" : `; first error, on line ${firstError.line}: ${firstError.message}`;
  return `  ${f} never succeeded (${counts.join(", ")})${error}`;
}
