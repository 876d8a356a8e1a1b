import type { SearchProgress } from "../checkers/linearizability.ts";
import { scheduleOf } from "../checkers/schedule.ts";
import type { History } from "../history/operations.ts";
import type { Operation } from "../models/model.ts";
import type { Counterexample } from "./counterexample.ts";
import type { CheckSettings } from "./reading.ts";

const WITH_DEFAULT_INITIAL = ["register", "cas-register", "multi-register", "counter"];

/** The number of concurrent operations on one key up to which a search is usually fast. */
const EASY_CONCURRENCY_MAX = 5;

/** The models that need no search for distinct values, and what those are. */
const DISTINCT_VALUES: Readonly<Record<string, string>> = {
  register: "write each value only once, without cas or delete",
  "cas-register": "write each value only once, without cas or delete",
  queue: "enqueue each value only once",
  set: "add each element only once, and remove it at most once, well after it was added",
};

/**
 * Returns hints about likely causes of an `illegal` verdict other than a bug in the system under test.
 * `mismatch` is the model's reason for the first operation that cannot be explained.
 */
export function hintsFor(
  { model, independent }: CheckSettings,
  { looksIndependent, notes }: Pick<History<unknown>, "looksIndependent" | "notes">,
  mismatch: string | undefined,
  counterexample: Counterexample | undefined,
): string[] {
  const hints: string[] = [];
  const hasDefaultInitial = model.initial === undefined && WITH_DEFAULT_INITIAL.includes(model.name);
  if (looksIndependent && independent === undefined) {
    hints.push("every argument is a pair; if that is [key, value], as in Maelstrom, add --independent");
  } else if (/^expected (?:([^"]+), got "\1"|"([^"]+)", got \2)(?: |$)/.test(mismatch ?? "")) {
    hints.push("these values differ only in their type; record what is written and what is read as one type");
  } else if (hasDefaultInitial && counterexample?.operations.length === 1 && !counterexample.excerpt) {
    hints.push("no operation wrote this value; if the object started with it, set --initial");
  }
  if (notes.has("assumedSuccess")) {
    hints.push("outputs other than true and false were taken as success; record a refusal as false");
  }
  if (notes.unusedFields !== "") {
    hints.push(
      `if an ignored field (${notes.unusedFields}) has the key, the result or the outcome, rename it to key, output or type`,
    );
  }
  if (notes.has("earlierTime")) {
    hints.push(
      "some times run backwards; if the events are not in the order in which they happened, sort them",
    );
  }
  return hints.map((hint) => `hint: ${hint}`);
}

/** Describes how far the search of an undecided partition came, and what would make it decidable. */
export function adviceFor(
  { model }: CheckSettings,
  operations: readonly Operation<unknown>[],
  { partition, explained, completed }: SearchProgress,
): string[] {
  const unknown = operations.filter(({ completedAt }) => completedAt === undefined).length;
  const { slots } = scheduleOf(operations);
  const distinct = DISTINCT_VALUES[model.name];
  const hints = [
    ...(slots > EASY_CONCURRENCY_MAX
      ? [`use at most ${EASY_CONCURRENCY_MAX} clients for each key: each further one can double the work`]
      : []),
    ...(unknown > 0
      ? [
          "record calls that certainly had no effect as failed (isFailure), and move to a new key after some timeouts",
        ]
      : []),
    ...(distinct === undefined ? [] : [`${distinct}: such a history needs no search`]),
    ...(model.name === "custom"
      ? [
          "list read-only functions in readOnly, keep the model's state small, and set unordered: true if no result depends on the order of the entries in its sets, maps and objects",
        ]
      : []),
    "a higher time or memory limit helps only if the number of explained operations was still growing",
  ];
  return [
    `  ${partition}: a valid order explains ${explained} of ${completed} completed operations; up to ${slots} ` +
      `run at once, and ${unknown} more have an unknown outcome`,
    ...hints.map((hint) => `hint: ${hint}`),
  ];
}
