import { expect, test } from "vitest";
import { analyseSet } from "./distinct-set.js";
import type { SetOperation } from "./set-changes.js";

const add = { f: "add", value: "a" } as const;
const read = (...elements: string[]) => ({ f: "read", elements }) as const;

test.each<[string, SetOperation["call"][]]>([
  ["legal", [add, read("a"), add, read("a")]],
  ["legal", [add, read(), add, read("a")]],
  ["illegal", [add, add, read()]],
  ["undecided", [add, add, { f: "remove", value: "a" }, read("a")]],
])("without a search, a history that retries an add after a timeout is %s: %j", (kind, calls) => {
  const operations = calls.map((call, id) => ({
    id,
    call,
    invokedAt: 2 * id,
    completedAt: id === 0 ? undefined : 2 * id + 1,
  }));
  expect(analyseSet(operations).kind).toBe(kind);
});
