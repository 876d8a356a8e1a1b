import { expect, it } from "vitest";
import { replaces } from "./successor-check.ts";

/** A history, followed by those that it continues. */
const history = ([historyId, ...continues]: string) => ({ historyId, continues });

it.each([
  ["BA", "A", true, "its successor"],
  ["CBA", "A", true, "a later successor"],
  ["CA", "BA", true, "another restore of the same snapshot"],
  ["BA", "BA", false, "its own cluster"],
  ["BA", "CBA", false, "a cluster that its own has replaced"],
  ["A", "BA", false, "the cluster that made its snapshot"],
  ["YX", "A", false, "an unrelated restore"],
  ["B", "A", false, "a cluster that was not restored, or cannot serve"],
])("%s replaces %s: %s, for %s", (other, own, expected) => {
  expect(replaces(history(other), history(own), false)).toBe(expected);
});

it.each([
  ["YX", "A", true, "a restore of other data"],
  ["BA", "BA", false, "its own cluster"],
  ["BA", "CBA", false, "a cluster that its own has replaced"],
  ["B", "A", false, "a cluster that was not restored, or cannot serve"],
])("in one installation, %s replaces %s: %s, for %s", (other, own, expected) => {
  expect(replaces(history(other), history(own), true)).toBe(expected);
});

it("nothing replaces a member that has just joined a restored cluster", () => {
  expect(replaces(history("BA"), { historyId: "", continues: [] }, true)).toBe(false);
});
