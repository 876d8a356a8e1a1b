import type { History } from "../history/operations.js";
import type { Counterexample } from "./counterexample.js";
import type { CheckSettings } from "./reading.js";

const WITH_DEFAULT_INITIAL = ["register", "cas-register", "multi-register", "counter"];

/** Returns hints about likely causes of an `illegal` verdict other than a bug in the system under test. */
export function hintsFor(
  { model, independent }: CheckSettings,
  { looksIndependent, notes }: Pick<History<unknown>, "looksIndependent" | "notes">,
  counterexample: Counterexample | undefined,
): string[] {
  const hints: string[] = [];
  const hasDefaultInitial = model.initial === undefined && WITH_DEFAULT_INITIAL.includes(model.name);
  if (looksIndependent && independent === undefined) {
    hints.push("every argument is a pair; if that is [key, value], as in Maelstrom, add --independent");
  } else if (hasDefaultInitial && counterexample?.operations.length === 1) {
    hints.push("no operation wrote this value; if the object started with it, set --initial");
  }
  if (notes.has("earlierTime")) {
    hints.push(
      "some times run backwards; if the events are not in the order in which they happened, sort them",
    );
  }
  return hints.map((hint) => `hint: ${hint}`);
}
